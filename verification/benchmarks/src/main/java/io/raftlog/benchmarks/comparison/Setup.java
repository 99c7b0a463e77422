package io.raftlog.benchmarks.comparison;

import io.raftlog.benchmarks.contender.ContenderKind;
import java.util.List;
import java.util.Locale;

/** An arrangement of processes. The rows of one setup are measured in the same JVMs. */
public enum Setup {
  /** Three replicas and a producer in one JVM. */
  APPENDS,
  /** Three raftlog members in one JVM, which also produce and consume. */
  EMBEDDED,
  /** Three server processes, and a fourth process with the clients. */
  CLIENTS,
  /** Three raftlog members in one JVM, and then PostgreSQL with a standby. */
  EVENTS;

  /** The contenders that run unless {@code --contenders} is given. */
  public List<ContenderKind> defaults() {
    return this == APPENDS
        ? List.of(
            ContenderKind.RAFTLOG,
            ContenderKind.JGROUPS,
            ContenderKind.KAFKA_TUNED_FLUSH,
            ContenderKind.KAFKA_TUNED)
        : supported();
  }

  /** The contenders that can run in this setup. */
  public List<ContenderKind> supported() {
    return switch (this) {
      case APPENDS -> List.of(ContenderKind.values());
      case CLIENTS ->
          List.of(ContenderKind.RAFTLOG, ContenderKind.KAFKA_FLUSH, ContenderKind.KAFKA);
      case EMBEDDED, EVENTS -> List.of(ContenderKind.RAFTLOG);
    };
  }

  /** The name in file names and messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
