package io.raftlog.benchmarks.contender;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The contenders, in the order of reports. */
public enum ContenderKind {
  RAFTLOG,
  JGROUPS,
  KAFKA,
  POSTGRESQL;

  /** Starts this contender for the comparison, with its data in an empty directory. Blocks. */
  public Contender start(Path directory) throws Exception {
    return switch (this) {
      case RAFTLOG -> new RaftLogContender(directory);
      case JGROUPS -> new JGroupsContender(directory);
      case KAFKA -> new KafkaContender(directory);
      case POSTGRESQL -> new PostgresContender(directory);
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
      case KAFKA, POSTGRESQL -> Optional.empty();
    };
  }

  /**
   * The folder, below this Maven module, of a POM whose dependencies are this contender's class
   * path. Empty if the contender works with the class path of this module.
   */
  public Optional<String> classPathFolder() {
    return this == KAFKA ? Optional.of("kafka") : Optional.empty();
  }

  /** The name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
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
