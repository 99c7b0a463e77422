package io.raftlog.benchmarks.failover;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.failover.ReplicaProcess.Audit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeoutException;

/**
 * Measures failovers: kills the leader's process with SIGKILL, waits until appends succeed again,
 * and restarts the process, a given number of times. At the end the replicas must have every
 * acknowledged record. If appends do not resume, or the killed replica does not catch up, this is
 * counted, and the remaining kills use a new cluster. Used by one thread.
 */
public final class Failover {
  /** Starts JVMs that run {@link ReplicaMain}. Only the caller may read their standard output. */
  public interface Launcher {
    /** Starts a JVM of one replica with these arguments. */
    Process launch(List<String> arguments) throws IOException;
  }

  /** How long to wait for an append after a kill, in seconds. */
  public static final long LIMIT_SECONDS = 60;

  /** How long a replica that was killed may take to catch up with the few records it lacks. */
  private static final long CATCH_UP_SECONDS = 20;

  /**
   * The minimum wait before each kill. A random time of up to {@link #MORE_LIFE_MILLIS} is added.
   */
  private static final int LEAST_LIFE_MILLIS = 1_000;

  private static final int MORE_LIFE_MILLIS = 1_000;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double MILLIS_PER_SECOND = 1e3;

  private final ContenderKind kind;
  private final boolean tuned;
  private final Path directory;
  private final Launcher launcher;
  private final Random random = new Random();
  private final List<Double> millis = new ArrayList<>();
  private Map<String, String> timing = Map.of();
  private Audit audit = new Audit(0, 0, 0);
  private long acknowledged;
  private int stuck;

  /**
   * Prepares a measurement.
   *
   * @param kind the contender; its replicas must be able to run in separate processes
   * @param tuned whether to use settings that detect a dead leader sooner
   * @param directory an empty directory
   * @param launcher starts the processes
   */
  public Failover(ContenderKind kind, boolean tuned, Path directory, Launcher launcher) {
    this.kind = kind;
    this.tuned = tuned;
    this.directory = directory;
    this.launcher = launcher;
  }

  /**
   * Runs the measurement. Blocks.
   *
   * @param round the number of the round, from 1
   * @param kills how many times to kill the leader
   * @return the results
   * @throws IOException if a process ends by itself, or cannot receive a command
   * @throws TimeoutException if a new cluster does not start to append in time
   * @throws InterruptedException if the thread is interrupted
   */
  public FailoverRun run(int round, int kills)
      throws IOException, InterruptedException, TimeoutException {
    for (int cluster = 0; millis.size() < kills; cluster++) {
      runCluster(directory.resolve("cluster-" + cluster), kills);
    }
    return new FailoverRun(
        kind.label(),
        round,
        tuned,
        timing,
        millis,
        stuck,
        acknowledged,
        audit.lost(),
        audit.duplicates(),
        audit.foreign());
  }

  private void runCluster(Path data, int kills)
      throws IOException, InterruptedException, TimeoutException {
    try (ReplicaProcesses cluster = new ReplicaProcesses(kind, tuned, data, launcher)) {
      timing = cluster.start();
      cluster.nextAppend().await(LIMIT_SECONDS);
      cluster.awaitCaughtUp(LIMIT_SECONDS);
      boolean whole = true;
      while (whole && millis.size() < kills) {
        Thread.sleep(LEAST_LIFE_MILLIS + random.nextInt(MORE_LIFE_MILLIS));
        whole = killLeader(cluster);
      }
      if (!whole) {
        stuck++;
      }
      audit = audit.worseOf(cluster.audit(whole, CATCH_UP_SECONDS));
      acknowledged += cluster.acknowledged();
    }
  }

  /**
   * Kills and restarts the leader. Returns whether appends have resumed and all replicas have
   * caught up.
   */
  private boolean killLeader(ReplicaProcesses cluster)
      throws IOException, InterruptedException, TimeoutException {
    ReplicaProcess leader = cluster.awaitLeader(LIMIT_SECONDS);
    long killedNanos = System.nanoTime();
    leader.kill();
    FirstAfter next = cluster.nextAppend();
    boolean wentOn = true;
    try {
      millis.add((next.await(LIMIT_SECONDS) - killedNanos) / NANOS_PER_MILLI);
    } catch (TimeoutException e) {
      millis.add(LIMIT_SECONDS * MILLIS_PER_SECOND);
      wentOn = false;
    }
    try {
      cluster.restart(leader);
      cluster.awaitCaughtUp(CATCH_UP_SECONDS);
      return wentOn;
    } catch (TimeoutException e) {
      return false;
    }
  }
}
