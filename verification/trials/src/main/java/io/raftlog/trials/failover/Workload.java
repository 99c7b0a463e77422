package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.audit.Ledger;
import io.raftlog.trials.Lines;
import io.raftlog.trials.cluster.Cluster;
import io.raftlog.trials.cluster.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Publishes the lines with up to three producers, and cuts the leader off after half of the
 * records. Each producer has its own share of the lines, its own thread, and a different initial
 * node. Thread-safe.
 */
final class Workload {
  private static final int MAX_PRODUCERS = 3;
  private static final int MAX_WINDOW = 512;

  /**
   * The test fails if nothing was acknowledged for this long. It is far longer than an election.
   */
  private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private final Cluster cluster;
  private final long killAfter;
  private final int window;
  private final List<Ledger> ledgers = new ArrayList<>();
  private final Resender resender;
  private final FailoverClock clock = new FailoverClock();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong repeated = new AtomicLong();
  private final CompletableFuture<Member> killed = new CompletableFuture<>();
  private final CompletableFuture<Duration> published = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /**
   * Prepares the workload. At most a quarter of the records are in flight at any time, so that some
   * are left to append after the kill.
   */
  Workload(Cluster cluster, Lines lines, long records) {
    this.cluster = cluster;
    this.killAfter = records / 2;
    int producers = (int) Math.max(1, Math.min(MAX_PRODUCERS, records / 4));
    this.window = (int) Math.max(1, Math.min(MAX_WINDOW, records / (4L * producers)));
    for (int i = 0; i < producers; i++) {
      ledgers.add(new Ledger("producer-" + (i + 1), new Share(lines, records, i, producers)));
    }
    this.resender = new Resender(cluster.logs(), window);
  }

  /** Starts the producers without waiting for them. */
  void start() {
    long beganNanos = System.nanoTime();
    List<CompletableFuture<Void>> publishers = new ArrayList<>();
    for (int i = 0; i < ledgers.size(); i++) {
      Ledger ledger = ledgers.get(i);
      Publisher publisher =
          new Publisher(
              ledger.producerId(),
              ledger.source(),
              0,
              new NodeChoice(cluster.logs(), i, node -> cluster.members().get(node).isDead()),
              window,
              acknowledgement -> onAcknowledged(ledger, acknowledgement));
      publishers.add(inThread(ledger.producerId(), publisher::run));
    }
    CompletableFuture<Void> unused =
        CompletableFuture.allOf(publishers.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> published.complete(Duration.ofNanos(System.nanoTime() - beganNanos)));
  }

  /** A task with its own thread. */
  private interface Task {
    void run() throws InterruptedException;
  }

  private CompletableFuture<Void> inThread(String name, Task task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
                done.complete(null);
              } catch (RuntimeException | InterruptedException e) {
                failure.complete(e);
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
    return done;
  }

  private void onAcknowledged(Ledger ledger, Acknowledgement acknowledgement)
      throws InterruptedException {
    AppendResult result = acknowledgement.result();
    ledger.acknowledged(acknowledgement.sequence(), result.offset());
    if (result.outcome() == AppendResult.Outcome.DUPLICATE) {
      repeated.incrementAndGet();
    }
    clock.acknowledged(acknowledgement);
    if (acknowledged.incrementAndGet() == killAfter) {
      killLeader();
    }
    resender.offer(acknowledgement, ledger.source());
  }

  /**
   * Cuts the leader off. The calling producer appends nothing meanwhile, but the others continue.
   */
  void killLeader() throws InterruptedException {
    Member leader = cluster.awaitLeader();
    clock.killing();
    leader.cutOff();
    clock.killed();
    leader.closeSockets();
    killed.complete(leader);
  }

  /** Waits for the kill, and returns the killed node. */
  Member awaitKill() throws InterruptedException {
    return await(killed);
  }

  /**
   * Waits for the first append after the kill, and returns the time measured by {@link
   * FailoverClock}.
   */
  Duration awaitFailover() throws InterruptedException {
    return await(clock.failover());
  }

  /**
   * Waits until every record is acknowledged, and returns the total time, including the failover.
   */
  Duration awaitPublished() throws InterruptedException {
    return await(published);
  }

  /** Waits until every deliberate duplicate has completed. */
  Resender.Outcome awaitResent() throws InterruptedException {
    return resender.finish();
  }

  private <T> T await(CompletableFuture<T> event) throws InterruptedException {
    long seen = acknowledged.get();
    long seenNanos = System.nanoTime();
    while (true) {
      try {
        return event.get(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw new IllegalStateException("this event only happens or does not", e);
      } catch (TimeoutException e) {
        if (failure.isDone()) {
          Throwable cause = failure.join();
          throw new TrialException("publishing cannot go on: " + cause, cause);
        }
        if (acknowledged.get() != seen) {
          seen = acknowledged.get();
          seenNanos = System.nanoTime();
        } else if (System.nanoTime() - seenNanos > STALL_LIMIT.toNanos()) {
          throw new TrialException(
              "nothing was acknowledged for " + STALL_LIMIT.toSeconds() + " s", e);
        }
      }
    }
  }

  List<Ledger> ledgers() {
    return ledgers;
  }

  int window() {
    return window;
  }

  /**
   * The number of acknowledged records after which the leader is killed; 0 to kill it before the
   * first append.
   */
  long killAfter() {
    return killAfter;
  }

  /** The number of records acknowledged so far. */
  long acknowledged() {
    return acknowledged.get();
  }

  /**
   * The number of records that the producers appended again after a failure, and that were already
   * in the log.
   */
  long repeated() {
    return repeated.get();
  }
}
