package io.raftlog;

import io.raftlog.internal.replica.port.LogDroppedException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node cannot serve the call and waiting will not help. {@link #reason} gives the
 * cause and the remedy. An append that was in flight on this node may be in the log; see {@link
 * #fate}.
 */
public final class LogFailedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** Why the node cannot serve the call. */
  public enum Reason {
    /**
     * This node's replica has stopped permanently, because its disk failed or it detected an
     * inconsistent state. Retry on another node with the same sequence number. Replace the disk or
     * the host, and restart the node.
     */
    REPLICA_STOPPED,
    /**
     * A read failed, but the replica is still running. Read on another node. This version never
     * reports this reason: a storage failure stops the replica, and corruption causes a {@link
     * CorruptedLogException}.
     */
    READ_FAILED,
    /** The log was deleted on all nodes. Nothing is broken. */
    LOG_DELETED,
    /** The log's state machine was removed on all nodes. The log remains available. */
    STATE_MACHINE_REMOVED
  }

  private final Reason reason;
  private final Fate fate;

  /**
   * Creates the exception with the reason {@link Reason#REPLICA_STOPPED}, unless the cause implies
   * another reason, such as a deleted log.
   *
   * @param fate whether the append may be in the log
   * @param message what failed
   * @param cause the underlying error, or null
   */
  public LogFailedException(Fate fate, String message, @Nullable Throwable cause) {
    this(reasonOf(cause), fate, message, cause);
  }

  /**
   * Creates the exception.
   *
   * @param reason why the node cannot serve the call
   * @param fate whether the append may be in the log
   * @param message what failed
   * @param cause the underlying error, or null
   */
  public LogFailedException(Reason reason, Fate fate, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.fate = fate;
  }

  private LogFailedException(LogFailedException original) {
    super(original);
    this.reason = original.reason;
    this.fate = original.fate;
  }

  private static Reason reasonOf(@Nullable Throwable cause) {
    if (cause instanceof LogDroppedException) {
      return Reason.LOG_DELETED;
    }
    return cause instanceof LogFailedException earlier ? earlier.reason : Reason.REPLICA_STOPPED;
  }

  /**
   * Why the node cannot serve the call.
   *
   * @return the reason
   */
  public Reason reason() {
    return reason;
  }

  @Override
  public Fate fate() {
    return fate;
  }

  @Override
  RaftLogException rethrown() {
    return new LogFailedException(this);
  }
}
