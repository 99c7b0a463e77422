package io.raftlog.benchmarks.contender;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A system under test: raftlog or a comparable replicated log. Each runs three replicas in this
 * JVM, which communicate over loopback, and each replica has its own directory. An instance is
 * started once and closed once.
 */
public interface Contender extends AppendTarget, AutoCloseable {
  /** The number of replicas. */
  int REPLICAS = 3;

  /** The time limit for an election. It is longer than any contender needs. */
  Duration LEADER_LIMIT = Duration.ofMinutes(1);

  /** The contender's name, version and settings. */
  Description description();

  /**
   * Starts the replicas. Blocks.
   *
   * @param directory an empty directory; replica {@code i}, from 0, stores its data below {@code
   *     directory/i}
   * @throws Exception if a replica cannot start
   */
  void start(Path directory) throws Exception;

  /**
   * Starts only the replica that {@code seat} describes, while other processes run the rest. The
   * seat must list two ports per replica.
   */
  default void startOne(Seat seat) throws Exception {
    throw new UnsupportedOperationException(description().name() + " runs in one JVM only");
  }

  /**
   * Prepares the target of a load, after {@link #awaitLeader}. Blocks.
   *
   * @param isText whether the payloads are text, for which a user would turn compression on
   * @throws Exception if the contender fails
   */
  default AppendTarget target(boolean isText) throws Exception {
    return this;
  }

  /**
   * Returns which records a replica has. Called after the load. Blocks.
   *
   * @param replica from 0 to {@link #REPLICAS}, exclusive
   * @param payloads the payloads of all loads
   * @return the numbers of the records so far
   * @throws InterruptedException if the thread is interrupted
   */
  SeenNumbers seenBy(int replica, List<Payloads> payloads) throws InterruptedException;

  /** Stops all replicas. Blocks. */
  @Override
  void close();

  /**
   * The description of a contender in reports.
   *
   * @param name its name
   * @param version its version
   * @param durable whether it acknowledges a record only after a majority has synced it to disk
   * @param readsBack whether {@link #seenBy} reads payloads from the log and compares them; if not,
   *     it returns the records that the replica's state machine has applied
   * @param settings settings that differ from the defaults, and others that matter for a comparison
   */
  record Description(
      String name,
      String version,
      boolean durable,
      boolean readsBack,
      Map<String, String> settings) {
    /** Makes the map unmodifiable. */
    public Description {
      settings = Map.copyOf(settings);
    }
  }
}
