package io.raftlog.benchmarks;

import io.raftlog.benchmarks.kernels.KernelScenario;
import io.raftlog.benchmarks.scenario.AddNodeScenario;
import io.raftlog.benchmarks.scenario.CatchUpScenario;
import io.raftlog.benchmarks.scenario.ClientsScenario;
import io.raftlog.benchmarks.scenario.CompressionScenario;
import io.raftlog.benchmarks.scenario.ConsumeScenario;
import io.raftlog.benchmarks.scenario.IdleScenario;
import io.raftlog.benchmarks.scenario.JdbcScenario;
import io.raftlog.benchmarks.scenario.ManyLogsScenario;
import io.raftlog.benchmarks.scenario.MetricsScenario;
import io.raftlog.benchmarks.scenario.MixedScenario;
import io.raftlog.benchmarks.scenario.ReadScenario;
import io.raftlog.benchmarks.scenario.RestartScenario;
import io.raftlog.benchmarks.scenario.RetentionScenario;
import io.raftlog.benchmarks.scenario.Scenario;
import io.raftlog.benchmarks.scenario.SlowFollowerScenario;
import io.raftlog.benchmarks.scenario.StateScenario;
import io.raftlog.benchmarks.scenario.SustainedScenario;
import io.raftlog.benchmarks.scenario.TableScenario;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The workloads, in the order in which they run. */
enum Workload {
  /** The comparison with peers: a few loads of appends, in one JVM for each contender. */
  PEERS,
  /** Appends in a closed loop, with all contenders, sizes, loads and flags. */
  APPEND,
  /**
   * The leader's process is killed. For contenders whose replicas can run in separate processes.
   */
  FAILOVER,

  /** Start, memory and idle processor time of three processes, for raftlog and Kafka. */
  FOOTPRINT,
  /** From a producer to a consumer group, with three server processes, for raftlog and Kafka. */
  PIPELINE,

  /**
   * Reading back, and following the end of the log. This and all further workloads are for raftlog
   * only.
   */
  READ,
  /** A node with many records is restarted. */
  RESTART,
  /** Sixteen logs, idle and under load. */
  IDLE,
  /** A thousand idle logs; one load on 1, 16 and 256 logs. */
  MANY_LOGS,
  /** The storage of one follower is slow. */
  SLOW_FOLLOWER,
  /** A follower catches up after it was down. */
  CATCH_UP,
  /** A node is added under load. */
  ADD_NODE,
  /** Appends while readers read. */
  MIXED,
  /** Load that lasts for minutes. */
  SUSTAINED,

  /** A log that keeps 1 GiB, beside one that keeps everything; a follower with an empty disk. */
  RETENTION,

  /** A state machine beside plain appends, its snapshot, and its start. */
  STATE,
  /** A table: puts compared with appends, a snapshot's pause, and takeovers of an election. */
  TABLE,
  /** Consumers: speed, slices, a handover, and idle groups. */
  CONSUME,
  /** The outbox relay and the transactional consumer, with PostgreSQL. */
  JDBC,
  /** Clients whose member is killed, and a thousand idle ones. */
  CLIENTS,
  /** Appends with and without metrics. */
  METRICS,
  /** Random records and text, with and without compression. */
  COMPRESSION,

  /** The innermost loops, without nodes. */
  KERNELS;

  /** The scenario to run, if the workload is for raftlog only. */
  Optional<Scenario> scenario() {
    return switch (this) {
      case PEERS, APPEND, FAILOVER, FOOTPRINT, PIPELINE -> Optional.empty();
      case READ -> Optional.of(new ReadScenario());
      case RESTART -> Optional.of(new RestartScenario());
      case IDLE -> Optional.of(new IdleScenario());
      case MANY_LOGS -> Optional.of(new ManyLogsScenario());
      case SLOW_FOLLOWER -> Optional.of(new SlowFollowerScenario());
      case CATCH_UP -> Optional.of(new CatchUpScenario());
      case ADD_NODE -> Optional.of(new AddNodeScenario());
      case MIXED -> Optional.of(new MixedScenario());
      case SUSTAINED -> Optional.of(new SustainedScenario());
      case STATE -> Optional.of(new StateScenario());
      case TABLE -> Optional.of(new TableScenario());
      case CONSUME -> Optional.of(new ConsumeScenario());
      case JDBC -> Optional.of(new JdbcScenario());
      case CLIENTS -> Optional.of(new ClientsScenario());
      case RETENTION -> Optional.of(new RetentionScenario());
      case METRICS -> Optional.of(new MetricsScenario());
      case COMPRESSION -> Optional.of(new CompressionScenario());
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
