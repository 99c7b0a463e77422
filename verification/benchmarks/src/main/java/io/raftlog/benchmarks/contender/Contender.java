package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.load.Load;
import java.time.Duration;
import java.util.List;

/**
 * A running system of the comparison: raftlog, or a comparable system. Its three replicas and its
 * clients run in this JVM until it exits, and communicate over loopback. Used by one thread.
 */
public interface Contender {
  /** The number of replicas. */
  int REPLICAS = 3;

  /** The number of partitions of a Kafka topic, and of slices of a raftlog group. */
  int PARTITIONS = 16;

  /** The number of records that a backlog's producer writes together. */
  int BACKLOG_BATCH = 500;

  /** The time limit for an election. It is longer than any contender needs. */
  Duration LEADER_LIMIT = Duration.ofMinutes(1);

  /** The system's name and version. */
  String version();

  /**
   * Creates the logs, producers and consumers of one entrant in one row.
   *
   * @param records the number of records in each turn
   * @param payloads the records' payloads
   */
  Load open(Row row, Entrant entrant, int records, Payloads payloads) throws Exception;

  /** Stops the producers and consumers of all loads, so that they cost nothing in later rows. */
  default void closeLoads() throws Exception {}

  /** Returns the processes whose CPU time counts for this contender. */
  default List<ProcessHandle> processes() {
    return List.of(ProcessHandle.current());
  }
}
