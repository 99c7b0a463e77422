package io.raftlog.jepsen.checker;

import java.util.Locale;

/** The anomalies that a run can have. The names are Jepsen's where it has one. */
public enum Anomaly {
  /** An acknowledged record is not in the log. */
  LOST_WRITE,
  /** A producer's sequence is in the log twice. */
  DUPLICATE,
  /** Different records at one offset: on two nodes, or in the log and in an answer. */
  INCONSISTENT_OFFSETS,
  /** Aborted read: a record was read although all of its appends were definitely refused. */
  G1A,
  /** A record was read that no client sent, or with other bytes than were sent. */
  UNSENT,
  /** At the end, a node lacks a record that others have, or could not be read completely. */
  UNSEEN,
  /** A read skipped offsets, or came back empty below the end. */
  POLL_SKIP,
  /** In a session, a read saw less of the log than one that had returned before it began. */
  NONMONOTONIC_POLL,
  /** A producer's records are not in the order of their sequences. */
  NONMONOTONIC_SEND,
  /** A linearizable read missed a record, or the order of the log contradicts real time. */
  STALE_READ,
  /** After its append was acknowledged, a session did not see the record. */
  READ_YOUR_WRITES,
  /**
   * A producer was told that it is unknown, or to repeat records that are proven to be in the log.
   */
  FORGOTTEN_PRODUCER,
  /** A durable subscription resumed before its committed position. */
  LOST_COMMIT,
  /** A durable subscription resumed at a position that was never committed. */
  PHANTOM_COMMIT,
  /** A consumer moved the position after another consumer had become the owner. */
  ZOMBIE_COMMIT,
  /** A record was delivered to no consumer of a subscription. */
  UNDELIVERED,
  /** A record was reported as trimmed, but is retained. */
  FALSE_TRIM,
  /** A record was trimmed without a retention, or before every subscription had committed it. */
  EARLY_TRIM,
  /** Nodes end with different start offsets, or a read returned a record after its trim. */
  INCONSISTENT_START,
  /** A node whose disk was emptied did not get its vote back. */
  NOT_READMITTED,
  /** A change of members did not complete, or a removed node did not learn of it. */
  NOT_CHANGED,
  /** A created log is not on a node in the end, or two calls for one name got different logs. */
  LOST_LOG,
  /** A deleted log was found again, or a node has a log that no call can have created. */
  UNDELETED_LOG,
  /** A created log has no leader on a node, long after all faults were healed. */
  LEADERLESS_LOG,
  /** A command's answer is not the model's, or a request id got two different answers. */
  WRONG_ANSWER,
  /** A query saw a state that the model never has, or a node does not end in the model's state. */
  WRONG_STATE,
  /** The order of commands and queries contradicts real time. */
  STALE_STATE,
  /** An answer that the contract does not allow. */
  UNEXPECTED_ERROR,
  /**
   * The members of a majority could all reach each other, and no append was acknowledged for too
   * long.
   */
  UNAVAILABLE,
  /** A process, a node or its state machine stopped by itself, or a node failed to start. */
  NODE_DIED,
  /** Clients had operations without an outcome long after all faults were healed. */
  UNRESOLVED,
  /** The run had too few successful operations for a verdict. */
  NOTHING_DONE;

  /** The name in reports. */
  public String label() {
    return this == G1A ? "G1a" : name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
