package io.raftlog.trials.broker;

import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.Sink;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.NodeStatus;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Settled;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.TopicStatus;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.broker.Receiver.Promise;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs publishers and subscribers of one topic. Each has its own thread, and calls random nodes.
 * Owned by the test's main thread.
 */
final class Traffic {
  static final String TOPIC = "orders";
  private static final String GROUP = "billing";
  private static final int PUBLISHERS = 3;
  private static final int CONSUMERS = 3;
  private static final int PAUSE_MILLIS = 100;
  private static final int MESSAGES_PER_REQUEST = 3;
  private static final int REPEAT_EVERY = 5;
  private static final int LEASE_SECONDS = 4;

  final Receiver pushed = new Receiver("push", Promise.AT_LEAST_ONCE_IN_ORDER);
  private final Receiver events = new Receiver("SSE", Promise.ONCE_IN_ORDER);
  private final Receiver socket = new Receiver("WebSocket", Promise.ONCE_IN_ORDER);
  private final Receiver group = new Receiver("consumer group", Promise.AT_LEAST_ONCE);
  private final Map<Long, String> confirmed = new ConcurrentHashMap<>();
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch publishers = new CountDownLatch(PUBLISHERS);
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final ProcessCluster cluster;
  private final BrokerClient client;
  private volatile boolean publishing = true;

  Traffic(ProcessCluster cluster, BrokerClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  void start(String pushUrl) throws InterruptedException {
    client.createTopic(TOPIC);
    Subscription.Builder wanted =
        Subscription.newBuilder().setTopic(TOPIC).setLeaseSeconds(LEASE_SECONDS);
    client.call("Subscribe", wanted.setSubscription(GROUP), Subscription.newBuilder());
    client.call(
        "Subscribe",
        wanted.setSubscription("shipping").setPushUrl(pushUrl),
        Subscription.newBuilder());
    IntStream.rangeClosed(1, PUBLISHERS).forEach(i -> run(() -> publish("shop-" + i)));
    IntStream.range(0, CONSUMERS).forEach(i -> repeat(this::consume));
    repeat(() -> readEvents(client.anyUrl(), events, Integer.MAX_VALUE));
    repeat(this::readSocket);
  }

  private void run(ProcessCluster.Steps steps) {
    threads.execute(
        () -> {
          try {
            steps.run();
          } catch (IOException | InterruptedException | RuntimeException e) {
            failures.add(e);
          }
        });
  }

  private void repeat(ProcessCluster.Steps steps) {
    run(
        () -> {
          while (!threads.isShutdown()) {
            steps.run();
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
          }
        });
  }

  private void publish(String producer) throws InterruptedException {
    long lastOffset = -1;
    for (long sequence = 0; publishing; sequence += MESSAGES_PER_REQUEST) {
      PublishRequest.Builder request =
          PublishRequest.newBuilder().setTopic(TOPIC).setProducer(producer).setSequence(sequence);
      for (int i = 0; i < MESSAGES_PER_REQUEST; i++) {
        request.addMessagesBuilder().setText("order " + (sequence + i) + " of " + producer);
      }
      long offset = client.call("Publish", request, Published.newBuilder()).getOffset();
      TrialException.unless(
          offset > lastOffset, "the messages of " + producer + " are out of order");
      lastOffset = offset;
      if (sequence % REPEAT_EVERY == 0) {
        long again = client.call("Publish", request, Published.newBuilder()).getOffset();
        TrialException.unless(again == offset, "offset " + offset + " was doubled at " + again);
      }
      for (int i = 0; i < MESSAGES_PER_REQUEST; i++) {
        String before = confirmed.put(offset + i, request.getMessages(i).getText());
        TrialException.unless(before == null, "offset " + (offset + i) + " was confirmed twice");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    publishers.countDown();
  }

  private void consume() throws InterruptedException {
    PullRequest.Builder pull =
        PullRequest.newBuilder().setTopic(TOPIC).setSubscription(GROUP).setWaitSeconds(1);
    Batch batch = client.call("Pull", pull, Batch.newBuilder()).build();
    if (batch.hasReceipt()) {
      group.add(batch.getMessagesList());
      for (long offset :
          client.call("Ack", batch.getReceipt(), Settled.newBuilder()).getOffsetsList()) {
        TrialException.unless(acknowledged.add(offset), offset + " was acknowledged twice");
      }
    }
  }

  private void readEvents(String url, Receiver receiver, int end) throws InterruptedException {
    client.follow(
        url,
        TOPIC,
        receiver.distinct(),
        batch -> {
          receiver.add(batch.getMessagesList());
          return batch.getNextOffset() < end;
        });
  }

  private void readSocket() throws InterruptedException {
    URI uri =
        URI.create(
            client.anyUrl().replace("http", "ws")
                + "/v1/Follow?topic="
                + TOPIC
                + "&offset="
                + socket.distinct());
    Frames frames = new Frames();
    WebSocket open =
        client
            .http
            .newWebSocketBuilder()
            .buildAsync(uri, frames)
            .exceptionally(killed -> null)
            .join();
    if (open == null) {
      return;
    }
    try {
      for (String text = frames.next(); text.startsWith("{\"topic\""); text = frames.next()) {
        socket.add(Json.parse(text, Batch.newBuilder()).getMessagesList());
      }
    } finally {
      open.abort();
    }
  }

  /** Queues the text messages of a WebSocket. An empty string marks the end of the connection. */
  private static final class Frames implements WebSocket.Listener {
    private final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
    private final StringBuilder text = new StringBuilder();

    String next() throws InterruptedException {
      return Objects.requireNonNullElse(
          texts.poll(3 * Sink.IDLE.toSeconds(), TimeUnit.SECONDS), "");
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        texts.add(text.toString());
        text.setLength(0);
      }
      return WebSocket.Listener.super.onText(from, part, last);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      return CompletableFuture.completedFuture(texts.add(""));
    }

    @Override
    public void onError(WebSocket from, Throwable failure) {
      texts.add("");
    }
  }

  /**
   * Waits until every subscriber has received {@code messages} more messages than have been
   * acknowledged to the publishers so far.
   */
  void awaitMore(int messages) throws InterruptedException {
    int wanted = confirmed.size() + messages;
    await(
        wanted + " messages at every subscriber",
        () -> receivers().allMatch(receiver -> receiver.distinct() >= wanted));
  }

  private Stream<Receiver> receivers() {
    return Stream.of(events, socket, group, pushed);
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    cluster.await(
        what,
        () -> {
          TrialException.unless(failures.isEmpty(), "a client failed: " + failures);
          return condition.getAsBoolean();
        });
  }

  void finishAndCheck(Console console) throws InterruptedException {
    publishing = false;
    await("the publishers", () -> publishers.getCount() == 0);
    awaitMore(0);
    long beganNanos = System.nanoTime();
    while (!isSettled(status())) {
      TrialException.unless(
          System.nanoTime() - beganNanos < ProcessCluster.LIMIT.toNanos(),
          "not settled: " + status());
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    awaitMore(0);
    console.say(
        "%d messages confirmed; %d calls and streams broke, and were repeated",
        confirmed.size(), client.unanswered.get());
    receivers().forEach(receiver -> console.say("%s", receiver.check(confirmed)));
    console.say("the group has acknowledged every message, and none twice");
    for (ChildProcess node : cluster.nodes()) {
      Receiver stored = new Receiver(node.nodeId(), Promise.ONCE_IN_ORDER);
      readEvents(BrokerClient.url(node), stored, confirmed.size());
      stored.check(confirmed);
    }
    console.say("every node has each confirmed message once, in its publisher's order");
  }

  private boolean isSettled(TopicStatus topic) {
    return topic.getEndOffset() == confirmed.size()
        && topic.getSubscriptionsList().stream().allMatch(status -> status.getLag() == 0);
  }

  TopicStatus status() throws InterruptedException {
    return client
        .call("Status", Empty.getDefaultInstance(), NodeStatus.newBuilder())
        .getTopicsList()
        .stream()
        .filter(topic -> topic.getTopic().equals(TOPIC))
        .findFirst()
        .orElseThrow();
  }

  void abort() {
    threads.shutdownNow();
  }
}
