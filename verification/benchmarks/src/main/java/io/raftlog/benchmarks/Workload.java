package io.raftlog.benchmarks;

import io.raftlog.benchmarks.kernels.KernelScenario;
import io.raftlog.benchmarks.scenario.AddNodeScenario;
import io.raftlog.benchmarks.scenario.CatchUpScenario;
import io.raftlog.benchmarks.scenario.ClientsScenario;
import io.raftlog.benchmarks.scenario.CompressionScenario;
import io.raftlog.benchmarks.scenario.ConsumeScenario;
import io.raftlog.benchmarks.scenario.ErasureScenario;
import io.raftlog.benchmarks.scenario.EventsScenario;
import io.raftlog.benchmarks.scenario.IdleScenario;
import io.raftlog.benchmarks.scenario.JdbcScenario;
import io.raftlog.benchmarks.scenario.ManyLogsScenario;
import io.raftlog.benchmarks.scenario.MetricsScenario;
import io.raftlog.benchmarks.scenario.MixedScenario;
import io.raftlog.benchmarks.scenario.ReadScenario;
import io.raftlog.benchmarks.scenario.RecoveryScenario;
import io.raftlog.benchmarks.scenario.RestartScenario;
import io.raftlog.benchmarks.scenario.RetentionScenario;
import io.raftlog.benchmarks.scenario.Scenario;
import io.raftlog.benchmarks.scenario.SlowFollowerScenario;
import io.raftlog.benchmarks.scenario.StateScenario;
import io.raftlog.benchmarks.scenario.SustainedScenario;
import io.raftlog.benchmarks.scenario.TableScenario;
import io.raftlog.benchmarks.scenario.TlsScenario;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The workloads, in the order in which they run. */
enum Workload {
  /** The published comparison of raftlog with similar systems, which has only warm figures. */
  COMPARISON,
  /**
   * The failover time after the leader's process is killed, for contenders whose replicas can run
   * in separate processes.
   */
  FAILOVER,

  /** The startup time, memory and idle CPU time of three processes, for raftlog and Kafka. */
  FOOTPRINT,

  /** Reading a whole log, and tailing it. This workload and all later ones run only for raftlog. */
  READ,
  /** A node with many records is restarted. */
  RESTART,
  /** A log of single-record entries is copied, indexed, backed up and restored. */
  RECOVERY,
  /** Sixteen logs, idle and under load. */
  IDLE,
  /** A thousand idle logs, and the same load spread over 1, 16 and 256 logs. */
  MANY_LOGS,
  /** The storage of one follower is slow. */
  SLOW_FOLLOWER,
  /** A follower catches up after it was down. */
  CATCH_UP,
  /** A node is added under load. */
  ADD_NODE,
  /** Appends with concurrent readers. */
  MIXED,
  /** Load that lasts for minutes. */
  SUSTAINED,

  /**
   * A log that retains 1 GiB compared with an unbounded log, and the catch-up of a follower with a
   * wiped disk.
   */
  RETENTION,

  /** The cost of erasing a small log beside 4 GB of retained records. */
  ERASURE,

  /**
   * State machine commands compared with plain appends, and the time for a snapshot and a restart.
   */
  STATE,
  /** A table: puts compared with appends, a snapshot's pause, and takeovers of an election. */
  TABLE,
  /** The event store: conditional appends compared with plain appends. */
  EVENTS,
  /**
   * Consumer groups: throughput, scaling with slices, handover time, and the cost of idle groups.
   */
  CONSUME,
  /** The outbox relay and the transactional consumer, with PostgreSQL. */
  JDBC,
  /** Client failover when the serving member is killed, and the cost of a thousand idle clients. */
  CLIENTS,
  /** Appends with and without metrics. */
  METRICS,
  /** Random records and text, with and without compression. */
  COMPRESSION,
  /** Bursts with and without TLS, in new and in warm JVMs. */
  TLS,

  /** JMH microbenchmarks of the innermost loops. */
  KERNELS;

  /** The scenario to run, if the workload is for raftlog only. */
  Optional<Scenario> scenario() {
    return switch (this) {
      case COMPARISON, FAILOVER, FOOTPRINT -> Optional.empty();
      case READ -> Optional.of(new ReadScenario());
      case RESTART -> Optional.of(new RestartScenario());
      case RECOVERY -> Optional.of(new RecoveryScenario());
      case IDLE -> Optional.of(new IdleScenario());
      case MANY_LOGS -> Optional.of(new ManyLogsScenario());
      case SLOW_FOLLOWER -> Optional.of(new SlowFollowerScenario());
      case CATCH_UP -> Optional.of(new CatchUpScenario());
      case ADD_NODE -> Optional.of(new AddNodeScenario());
      case MIXED -> Optional.of(new MixedScenario());
      case SUSTAINED -> Optional.of(new SustainedScenario());
      case STATE -> Optional.of(new StateScenario());
      case TABLE -> Optional.of(new TableScenario());
      case EVENTS -> Optional.of(new EventsScenario());
      case CONSUME -> Optional.of(new ConsumeScenario());
      case JDBC -> Optional.of(new JdbcScenario());
      case CLIENTS -> Optional.of(new ClientsScenario());
      case RETENTION -> Optional.of(new RetentionScenario());
      case ERASURE -> Optional.of(new ErasureScenario());
      case METRICS -> Optional.of(new MetricsScenario());
      case COMPRESSION -> Optional.of(new CompressionScenario());
      case TLS -> Optional.of(new TlsScenario());
      case KERNELS -> Optional.of(new KernelScenario());
    };
  }

  /** The name on the command line. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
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
