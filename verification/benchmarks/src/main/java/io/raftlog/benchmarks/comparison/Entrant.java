package io.raftlog.benchmarks.comparison;

import io.raftlog.benchmarks.contender.ContenderKind;

/** One side of a comparison: a contender, used in one way. */
public enum Entrant {
  RAFTLOG(ContenderKind.RAFTLOG, "raftlog"),
  PLAIN_APPEND(ContenderKind.RAFTLOG, "a plain append"),
  KAFKA(ContenderKind.KAFKA, "Kafka"),
  KAFKA_FSYNC(ContenderKind.KAFKA, "Kafka with fsync"),
  JGROUPS(ContenderKind.JGROUPS, "jgroups-raft"),
  POSTGRESQL(ContenderKind.POSTGRESQL, "PostgreSQL");

  private final ContenderKind kind;
  private final String title;

  Entrant(ContenderKind kind, String title) {
    this.kind = kind;
    this.title = title;
  }

  /** The contender whose process takes this entrant's turns. */
  public ContenderKind kind() {
    return kind;
  }

  /** The name in the report. */
  public String title() {
    return title;
  }
}
