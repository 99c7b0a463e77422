package io.raftlog.examples.deploy.kubernetes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stands in for the scheduler and the kubelet: runs a {@link Pod} with a new loopback address for
 * each pod that the controllers create. Thread-safe.
 */
final class Kubelet implements AutoCloseable {
  private final ControlPlane plane;
  private final Containers containers;
  private final String subnet = "127.%d.0.".formatted(ThreadLocalRandom.current().nextInt(1, 255));
  private final AtomicInteger addresses = new AtomicInteger();
  private final Map<String, Pod> podsByUid = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Future<Void>> tasks = new ConcurrentLinkedQueue<>();
  private volatile Set<String> pending = Set.of();

  Kubelet(ControlPlane plane, Containers containers) {
    this.plane = plane;
    this.containers = containers;
    tasks.add(threads.submit(this::watch));
  }

  /** Starts no new pod with one of these names until the next call, as if no host were free. */
  void keepPending(Set<String> names) {
    pending = names;
  }

  List<Pod> pods() {
    return List.copyOf(podsByUid.values());
  }

  List<Pod> servingPods() {
    return pods().stream().filter(Pod::isServing).toList();
  }

  /** Rethrows the failure of a background thread, if there is one. */
  void checkThreads() throws ExecutionException, InterruptedException {
    for (Future<Void> task : tasks) {
      if (task.isDone()) {
        task.get();
      }
    }
  }

  private Void watch() throws IOException, InterruptedException {
    while (!threads.isShutdown()) {
      reconcile();
      TimeUnit.MILLISECONDS.sleep(500);
    }
    return null;
  }

  private void reconcile() throws IOException, InterruptedException {
    Set<String> listed = new HashSet<>();
    List<Pod> added = new ArrayList<>();
    for (JsonNode object : plane.call("GET", "/pods", "").path("items")) {
      JsonNode metadata = object.path("metadata");
      String uid = metadata.path("uid").asText();
      listed.add(uid);
      Pod pod = podsByUid.get(uid);
      if (pod == null && !pending.contains(metadata.path("name").asText())) {
        pod = new Pod(object, subnet + addresses.incrementAndGet(), plane, containers);
        podsByUid.put(uid, pod);
        added.add(pod);
      }
      if (pod != null && metadata.has("deletionTimestamp")) {
        pod.terminateBy(Instant.parse(metadata.path("deletionTimestamp").asText()));
      }
    }
    podsByUid.keySet().retainAll(listed);
    containers.publish(pods().stream().map(Pod::dnsRecord).toList());
    added.forEach(pod -> tasks.add(threads.submit(pod)));
  }

  @Override
  public void close() {
    threads.shutdownNow();
    await("the kubelet's threads").until(threads::isTerminated);
  }
}
