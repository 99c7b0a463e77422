package io.raftlog.benchmarks.comparison;

import io.raftlog.benchmarks.contender.ContenderKind;

/** One side of a comparison: a contender, used in one way. */
public enum Entrant {
  RAFTLOG(ContenderKind.RAFTLOG, "raftlog"),
  PLAIN_APPEND(ContenderKind.RAFTLOG, "raftlog's plain append"),
  KAFKA(ContenderKind.KAFKA, "Kafka without fsync"),
  KAFKA_FSYNC(ContenderKind.KAFKA, "Kafka with fsync"),
  JGROUPS(ContenderKind.JGROUPS, "jgroups-raft (embedded) with fsync"),
  POSTGRESQL(ContenderKind.POSTGRESQL, "PostgreSQL with fsync");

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

  /** The name in the report, which says whether another system syncs before it acknowledges. */
  public String title() {
    return title;
  }
}
