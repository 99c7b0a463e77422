package io.raftlog.benchmarks.failover;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.failover.ReplicaProcess.Audit;
import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three replicas, each in its own process. Each process appends one record after
 * another while its replica accepts appends. Stores the numbers of the acknowledged records. Used
 * by one thread.
 */
final class ReplicaProcesses implements AutoCloseable {
  private static final int PAYLOAD_BYTES = 1_024;

  /**
   * The size of the range of record numbers that each process gets, so that numbers are unique
   * across processes.
   */
  private static final long NUMBERS_PER_PROCESS = 1 << 22;

  /** How long to wait after the load was stopped, so that acknowledgements in flight arrive. */
  private static final long DRAIN_MILLIS = 2_000;

  private static final long POLL_MILLIS = 20;

  private final ContenderKind kind;
  private final boolean tuned;
  private final Path directory;
  private final Failover.Launcher launcher;
  private final List<Integer> ports = FreePorts.find(Contender.REPLICAS);
  private final List<ReplicaProcess> replicas = new ArrayList<>();
  private final NumberRanges acknowledged = new NumberRanges();
  private volatile @Nullable FirstAfter awaited;
  private int processes;

  ReplicaProcesses(ContenderKind kind, boolean tuned, Path directory, Failover.Launcher launcher) {
    this.kind = kind;
    this.tuned = tuned;
    this.directory = directory;
    this.launcher = launcher;
  }

  /**
   * Starts the replicas and then the load. Returns the settings that decide when a leader is
   * considered dead. Blocks.
   */
  Map<String, String> start() throws IOException, InterruptedException {
    Map<String, String> timing = Map.of();
    for (int i = 0; i < Contender.REPLICAS; i++) {
      // Replicas start one after another, because channels of jgroups-raft that start at the same
      // time each form their own cluster.
      ReplicaProcess replica = launch(i);
      replicas.add(replica);
      timing = replica.awaitReady();
    }
    for (ReplicaProcess replica : replicas) {
      replica.startLoad();
    }
    return timing;
  }

  private ReplicaProcess launch(int replica) throws IOException {
    List<String> arguments =
        List.of(
            kind.label(),
            String.valueOf(replica),
            String.join(",", ports.stream().map(String::valueOf).toList()),
            directory.toString(),
            String.valueOf(tuned),
            String.valueOf(PAYLOAD_BYTES),
            String.valueOf(NUMBERS_PER_PROCESS * processes++));
    return new ReplicaProcess(replica, launcher.launch(arguments), this::acknowledged);
  }

  private void acknowledged(long number, long calledNanos, long acknowledgedNanos) {
    acknowledged.add(number);
    FirstAfter waiting = awaited;
    if (waiting != null) {
      waiting.acknowledged(calledNanos, acknowledgedNanos);
    }
  }

  /** Returns an object that waits for the first append called after this moment. */
  FirstAfter nextAppend() {
    FirstAfter first = new FirstAfter(System.nanoTime());
    awaited = first;
    return first;
  }

  /** Waits for a leader and returns it. Blocks. */
  ReplicaProcess awaitLeader(long limitSeconds)
      throws IOException, InterruptedException, TimeoutException {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(limitSeconds)) {
      for (ReplicaProcess replica : replicas) {
        if (replica.state().leads()) {
          return replica;
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new TimeoutException("no leader after " + limitSeconds + " s");
  }

  /** Restarts a replica that was killed. Blocks until it is running. */
  void restart(ReplicaProcess killed) throws IOException, InterruptedException {
    killed.awaitEnd();
    ReplicaProcess again = launch(killed.replica());
    replicas.set(killed.replica(), again);
    again.awaitReady();
    again.startLoad();
  }

  /**
   * Waits until every replica has as many records as the leader had at the time of the call.
   * Blocks.
   *
   * @throws TimeoutException if that takes too long, or there is no leader
   */
  void awaitCaughtUp(long limitSeconds) throws IOException, InterruptedException, TimeoutException {
    long startNanos = System.nanoTime();
    long wanted = awaitLeader(limitSeconds).state().records();
    for (ReplicaProcess replica : replicas) {
      while (replica.state().records() < wanted) {
        if (System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(limitSeconds)) {
          throw new TimeoutException(
              "replica " + replica.replica() + " has not caught up after " + limitSeconds + " s");
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  /** The number of acknowledged appends. */
  long acknowledged() {
    return acknowledged.count();
  }

  /**
   * Stops the load, and checks the records of all replicas after they have had time to catch up.
   * Blocks.
   *
   * @param whole whether all three replicas must have every acknowledged record; otherwise only two
   *     must
   * @return the worst result among the replicas that must have all records
   */
  Audit audit(boolean whole, long limitSeconds) throws IOException, InterruptedException {
    for (ReplicaProcess replica : replicas) {
      replica.stopLoad();
    }
    Thread.sleep(DRAIN_MILLIS);
    long startNanos = System.nanoTime();
    Audit worst = worst(whole);
    while (worst.lost() > 0
        && System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(limitSeconds)) {
      Thread.sleep(DRAIN_MILLIS);
      worst = worst(whole);
    }
    return worst;
  }

  private Audit worst(boolean whole) throws IOException, InterruptedException {
    List<Audit> audits = new ArrayList<>();
    for (ReplicaProcess replica : replicas) {
      audits.add(replica.audit(acknowledged.words()));
    }
    audits.sort((a, b) -> Long.compare(a.lost(), b.lost()));
    return audits.subList(0, whole ? audits.size() : audits.size() - 1).stream()
        .reduce(Audit::worseOf)
        .orElseThrow();
  }

  @Override
  public void close() {
    replicas.forEach(ReplicaProcess::kill);
    try {
      for (ReplicaProcess replica : replicas) {
        replica.awaitEnd();
      }
    } catch (InterruptedException e) {
      // SIGKILL was sent, so the processes end without a wait.
      Thread.currentThread().interrupt();
    }
  }
}
