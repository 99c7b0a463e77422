package io.raftlog;

import io.raftlog.internal.replica.port.LogDroppedException;
import org.jspecify.annotations.Nullable;

/**
 * This node cannot serve the call, and waiting does not help. {@link #reason} says why, and what to
 * do. An append that was in flight on this node may be in the log ({@link #fate}).
 */
public final class LogFailedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** Why the node cannot serve the call. */
  public enum Reason {
    /**
     * This node's replica has stopped for good: its disk failed, or it found its own state to be
     * wrong. The other nodes go on: repeat the call there, with the same sequence. Replace the disk
     * or the machine, and start the node again.
     */
    REPLICA_STOPPED,
    /**
     * A read failed, and the replica goes on. Read on another node. This version does not report
     * it: a failing storage stops the replica, and damage is a {@link CorruptedLogException}.
     */
    READ_FAILED,
    /** The log was deleted on all nodes. Nothing is broken. */
    LOG_DELETED,
    /** The log's state machine was removed on all nodes. The log goes on. */
    STATE_MACHINE_REMOVED
  }

  private final Reason reason;
  private final Fate fate;

  /**
   * Creates the exception for a stopped replica, unless the cause has another reason.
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
