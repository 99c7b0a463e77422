package io.raftlog.jepsen;

import io.raftlog.jepsen.client.Answer;
import io.raftlog.jepsen.client.NodeConnection;
import io.raftlog.jepsen.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that newly started members with TLS and a CPU limit cope with a burst. The leader appends
 * 40 MB at once, while a follower appends small records one at a time. No faults are injected.
 */
final class Burst {
  private static final int RECORDS = 400;
  private static final int RECORD_BYTES = 100_000;

  /**
   * One election is allowed, because the CPU limit can stretch a garbage collection on the leader
   * to about an election timeout. The leader has then heard from no follower, and steps down.
   */
  private static final int MAX_ELECTIONS = 1;

  /** The largest share of the burst's duration for which one small append may wait. */
  private static final double MAX_WAIT_SHARE = 0.6;

  private static final long TIMEOUT_MILLIS = 120_000;
  private static final long PAUSE_MILLIS = 100;

  // The fields of the response to a status request.
  private static final int TERM = 1;
  private static final int IS_READY = 3;
  private static final int END_OFFSET = 4;

  private final Cluster cluster;
  private final List<String> failures = new ArrayList<>();
  private long smallAppends;

  private Burst(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Starts a cluster, runs the burst, prints the result, and returns whether it is valid. */
  static boolean run(Options options) throws IOException, InterruptedException {
    try (Cluster cluster =
        Cluster.start(
            options.nodes(),
            0,
            options.burstCpus(),
            options.base(),
            options.subnet(),
            List.of(),
            options.disk(),
            Files.createDirectories(options.folder()),
            topology -> {})) {
      Burst burst = new Burst(cluster);
      burst.measure();
      burst.failures.forEach(failure -> System.out.println("not valid: " + failure));
      return burst.failures.isEmpty();
    }
  }

  private void measure() throws InterruptedException {
    awaitAll(IS_READY, "true");
    cluster.awaitLeader(TimeUnit.MILLISECONDS.toSeconds(TIMEOUT_MILLIS));
    String leader = cluster.leader().orElseThrow();
    String follower =
        cluster.nodes().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    appendSmall(follower);
    long term = ask(leader, "status").number(TERM);

    long beganNanos = System.nanoTime();
    CompletableFuture<Answer> burst =
        CompletableFuture.supplyAsync(() -> ask(leader, "burst " + RECORDS + " " + RECORD_BYTES));
    long longestMillis = 0;
    while (!burst.isDone()) {
      longestMillis = Math.max(longestMillis, appendSmall(follower));
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    long burstMillis = millisSince(beganNanos);

    check(burst.join().ok(), "an append of the burst failed: " + burst.join());
    if (failures.isEmpty()) {
      awaitAll(END_OFFSET, String.valueOf(RECORDS + smallAppends));
    }
    long elections = ask(leader, "status").number(TERM) - term;
    System.out.printf(
        "burst: %s ms; elections: %s; longest append on a follower: %s ms%n",
        burstMillis, elections, longestMillis);
    check(elections <= MAX_ELECTIONS, "the burst caused " + elections + " elections");
    check(longestMillis < MAX_WAIT_SHARE * burstMillis, "an append waited for most of the burst");
  }

  /** Appends one byte, and returns how many milliseconds that took. */
  private long appendSmall(String node) {
    long beganNanos = System.nanoTime();
    Answer answer = ask(node, "append small " + smallAppends++ + " AA==");
    check(answer.ok(), "an append on " + node + " failed: " + answer);
    return millisSince(beganNanos);
  }

  /** Waits until a field of every member's status has the given value. */
  private void awaitAll(int field, String value) throws InterruptedException {
    long beganNanos = System.nanoTime();
    for (String node : cluster.nodes()) {
      for (Answer status = ask(node, "status");
          !status.ok() || !status.fields().get(field).equals(value);
          status = ask(node, "status")) {
        if (millisSince(beganNanos) > TIMEOUT_MILLIS) {
          throw new IllegalStateException(
              "field %s of the status of %s must be %s, but the status was %s"
                  .formatted(field, node, value, status));
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  private Answer ask(String node, String request) {
    try (NodeConnection connection = NodeConnection.open(cluster.control(node))) {
      return connection.ask(request, TIMEOUT_MILLIS);
    } catch (IOException unreachable) {
      return Answer.NONE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Answer.NONE;
    }
  }

  private void check(boolean holds, String failure) {
    if (!holds) {
      failures.add(failure);
    }
  }

  private static long millisSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }
}
