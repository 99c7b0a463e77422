package io.raftlog.jepsen.checker;

import java.util.Locale;

/**
 * The anomalies that the checkers detect. Jepsen's name is used wherever Jepsen defines the same
 * anomaly.
 */
public enum Anomaly {
  /** An acknowledged record is not in the log. */
  LOST_WRITE,
  /** The same producer id and sequence number appear twice in the log. */
  DUPLICATE,
  /** Two nodes, or the log and a response, disagree about the record at an offset. */
  INCONSISTENT_OFFSETS,
  /** Aborted read: a record was read although all of its appends were definitely rejected. */
  G1A,
  /** A read returned a record that no client sent, or whose bytes differ from what was sent. */
  UNSENT,
  /** At the end, a node lacks a record that others have, or could not be read completely. */
  UNSEEN,
  /**
   * A read skipped offsets, or returned no records although its offset was below the end offset.
   */
  POLL_SKIP,
  /** A read saw less of the log than an earlier, completed read in the same process. */
  NONMONOTONIC_POLL,
  /** A producer's records are not in sequence number order. */
  NONMONOTONIC_SEND,
  /** A linearizable read missed a record, or the order of the log contradicts real time. */
  STALE_READ,
  /** A read missed a record whose append the same process had already acknowledged. */
  READ_YOUR_WRITES,
  /**
   * The log lost a producer's state: it reported the producer as unknown, or expected a sequence
   * number that it had already stored.
   */
  FORGOTTEN_PRODUCER,
  /** A durable subscription resumed before its committed offset. */
  LOST_COMMIT,
  /** A durable subscription resumed at an offset that was never committed. */
  PHANTOM_COMMIT,
  /** A consumer advanced the committed offset after another consumer had become the owner. */
  ZOMBIE_COMMIT,
  /** A record was delivered to no consumer of a subscription. */
  UNDELIVERED,
  /** A record was reported as trimmed, but is retained. */
  FALSE_TRIM,
  /** A record was trimmed without a retention, or before every subscription had committed it. */
  EARLY_TRIM,
  /** Nodes end with different start offsets, or a read returned a record after its trim. */
  INCONSISTENT_START,
  /** A node whose disk was wiped did not get its vote back. */
  NOT_READMITTED,
  /** A membership change did not complete, or a removed node did not learn of its removal. */
  NOT_CHANGED,
  /**
   * A log created at runtime is missing from a node at the end, or two {@code createLog} calls for
   * the same name returned different logs.
   */
  LOST_LOG,
  /** A deleted log was found again, or a node has a log that no call can have created. */
  UNDELETED_LOG,
  /** A created log has no leader on a node, long after all faults were healed. */
  LEADERLESS_LOG,
  /**
   * A command's result differs from the reference model's, or one request id got two different
   * results.
   */
  WRONG_ANSWER,
  /**
   * A query returned a state that the reference model never reaches, or a node's final state
   * differs from the model's.
   */
  WRONG_STATE,
  /** The order of commands and queries contradicts real time. */
  STALE_STATE,
  /** An operation failed with an exception that the API contract does not allow. */
  UNEXPECTED_ERROR,
  /**
   * The cluster made no progress for too long, although a majority of the members could reach each
   * other.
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
