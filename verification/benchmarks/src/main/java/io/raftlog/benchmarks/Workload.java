package io.raftlog.benchmarks;

import io.raftlog.benchmarks.scenario.CostsScenario;
import io.raftlog.benchmarks.scenario.ErasureScenario;
import io.raftlog.benchmarks.scenario.EventsScenario;
import io.raftlog.benchmarks.scenario.RecoveryScenario;
import io.raftlog.benchmarks.scenario.Scenario;
import io.raftlog.benchmarks.scenario.TlsScenario;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The workloads, in the order in which they run. */
enum Workload {
  /** The published comparison of raftlog with similar systems. */
  COMPARISON,
  /**
   * The failover time after the leader's process is killed, for contenders whose replicas can run
   * in separate processes. It runs with default and with tuned timeouts.
   */
  FAILOVER,

  /** The startup time, memory and idle CPU time of three raftlog processes. */
  FOOTPRINT,

  /** The CPU time and allocations of many consumer groups, and of many idle logs. */
  COSTS,

  /** A log of single-record entries is copied, indexed, backed up and restored. */
  RECOVERY,
  /** The cost of erasing a small log beside 4 GB of retained records. */
  ERASURE,
  /** The event store: conditional appends compared with plain appends. */
  EVENTS,
  /** Bursts with and without TLS, in new and in warm JVMs. */
  TLS;

  /** The scenario to run, if the workload is for raftlog only. */
  Optional<Scenario> scenario() {
    return switch (this) {
      case COMPARISON, FAILOVER, FOOTPRINT -> Optional.empty();
      case COSTS -> Optional.of(new CostsScenario());
      case RECOVERY -> Optional.of(new RecoveryScenario());
      case EVENTS -> Optional.of(new EventsScenario());
      case ERASURE -> Optional.of(new ErasureScenario());
      case TLS -> Optional.of(new TlsScenario());
    };
  }

  /** The name on the command line. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the workload with a label.
   *
   * @throws IllegalArgumentException if the label is unknown; the message lists all labels
   */
  static Workload of(String label) {
    return Arrays.stream(values())
        .filter(workload -> workload.label().equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "no workload \""
                        + label
                        + "\"; there are "
                        + Arrays.stream(values())
                            .map(Workload::label)
                            .collect(Collectors.joining(", "))));
  }
}
