package io.raftlog.benchmarks.contender;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The contenders, in the order of reports. */
public enum ContenderKind {
  /** raftlog. */
  RAFTLOG,
  /** raftlog, used through a client that is connected to the leader. */
  RAFTLOG_CLIENT,
  /** raftlog, used through a client that is connected to a follower. */
  RAFTLOG_CLIENT_FOLLOWER,
  /** jgroups-raft. */
  JGROUPS,
  /** Kafka with its default flush and batch settings. It acknowledges before it syncs. */
  KAFKA,
  /** Kafka with a flush for each write. */
  KAFKA_FLUSH,
  /** Kafka with large batches and {@code linger.ms=0}. It acknowledges before it syncs. */
  KAFKA_TUNED,
  /** Like {@link #KAFKA_TUNED}, with a flush for each write. */
  KAFKA_TUNED_FLUSH;

  /** Creates a contender, which is not started. */
  public Contender create() {
    return switch (this) {
      case RAFTLOG -> new RaftLogContender();
      case RAFTLOG_CLIENT, RAFTLOG_CLIENT_FOLLOWER ->
          new RaftLogClientContender(this == RAFTLOG_CLIENT);
      case JGROUPS -> new JGroupsContender();
      case KAFKA, KAFKA_FLUSH, KAFKA_TUNED, KAFKA_TUNED_FLUSH ->
          new KafkaContender(
              this == KAFKA_TUNED || this == KAFKA_TUNED_FLUSH,
              this == KAFKA_FLUSH || this == KAFKA_TUNED_FLUSH);
    };
  }

  /**
   * Returns the factory that starts a single replica for the failover workload, or empty if this
   * contender does not support that workload.
   */
  public Optional<Replica.Starter> replica() {
    return switch (this) {
      case RAFTLOG -> Optional.of((seat, applied) -> RaftLogReplica.start(seat));
      case JGROUPS -> Optional.of(JGroupsReplica::start);
      case RAFTLOG_CLIENT,
          RAFTLOG_CLIENT_FOLLOWER,
          KAFKA,
          KAFKA_FLUSH,
          KAFKA_TUNED,
          KAFKA_TUNED_FLUSH ->
          Optional.empty();
    };
  }

  /**
   * The folder, below this Maven module, of a POM whose dependencies are this contender's class
   * path. Empty if the contender works with the class path of this module.
   */
  public Optional<String> classPathFolder() {
    return switch (this) {
      case RAFTLOG, RAFTLOG_CLIENT, RAFTLOG_CLIENT_FOLLOWER, JGROUPS -> Optional.empty();
      case KAFKA, KAFKA_FLUSH, KAFKA_TUNED, KAFKA_TUNED_FLUSH -> Optional.of("kafka");
    };
  }

  /** The name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the contender with a label.
   *
   * @throws IllegalArgumentException if the label is unknown; the message lists all labels
   */
  public static ContenderKind of(String label) {
    return Arrays.stream(values())
        .filter(kind -> kind.label().equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "no contender \""
                        + label
                        + "\"; there are "
                        + Arrays.stream(values())
                            .map(ContenderKind::label)
                            .collect(Collectors.joining(", "))));
  }
}
