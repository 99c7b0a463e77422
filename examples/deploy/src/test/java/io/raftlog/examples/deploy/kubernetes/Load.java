package io.raftlog.examples.deploy.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Sends up to ten orders a second to the serving members and clients in turn, on its own thread. It
 * records each failed request, and retries the order. Thread-safe.
 */
final class Load implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_REQUESTS = 20_000;

  private final Kubelet kubelet;
  private final String producer = UUID.randomUUID().toString();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Future<Void> sender;

  Load(Kubelet kubelet) {
    this.kubelet = kubelet;
    sender = thread.submit(this::sendOrders);
  }

  private Void sendOrders() throws InterruptedException {
    for (int request = 0; request < MAX_REQUESTS && !thread.isShutdown(); request++) {
      List<Pod> pods = kubelet.servingPods();
      if (pods.isEmpty()) {
        failures.add(Instant.now() + " no pod is ready");
      } else {
        sendOrder(pods.get(request % pods.size()));
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    return null;
  }

  private void sendOrder(Pod pod) throws InterruptedException {
    String order = order(acknowledged.get());
    try {
      HttpResponse<String> response = pod.send("PUT", "/orders/" + order, order, TIMEOUT);
      if (response.statusCode() == 200) {
        acknowledged.incrementAndGet();
      } else {
        failures.add(Instant.now() + " " + pod + ": " + response.body());
      }
    } catch (IOException e) {
      failures.add(Instant.now() + " " + pod + ": " + e);
    }
  }

  private String order(int sequence) {
    return producer + "/" + sequence;
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  void awaitMoreOrders(int count) {
    int target = acknowledged.get() + count;
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () ->
                assertThat(acknowledged)
                    .as("acknowledged orders")
                    .hasValueGreaterThanOrEqualTo(target));
  }

  /** Stops sending, and checks that the log has each acknowledged order once and in order. */
  void stopAndCheckLog() throws ExecutionException, IOException, InterruptedException {
    awaitMoreOrders(10);
    thread.shutdown();
    sender.get();
    System.out.println(acknowledged + " requests succeeded, and " + failures.size() + " failed");
    assertThat(readLog())
        .filteredOn(order -> order.startsWith(producer))
        .doesNotHaveDuplicates()
        .startsWith(
            IntStream.range(0, acknowledged.get()).mapToObj(this::order).toArray(String[]::new));
  }

  private List<String> readLog() throws IOException, InterruptedException {
    Pod pod = kubelet.servingPods().get(0);
    List<String> orders = new ArrayList<>();
    List<String> page;
    do {
      HttpResponse<String> response = pod.send("GET", "/orders/" + orders.size(), "", TIMEOUT);
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      page = response.body().lines().filter(line -> !line.startsWith("next: ")).toList();
      page.forEach(line -> orders.add(line.replaceFirst("\\d+: ", "")));
    } while (!page.isEmpty());
    return orders;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
