package io.raftlog;

import io.raftlog.internal.shared.Printable;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions with which raftlog's futures and methods fail. Unchecked. Each
 * subclass answers two questions: is the record in the log ({@link #fate}), and what may the caller
 * do next (its Javadoc). {@link Failure#of} answers both for any exception.
 */
public abstract sealed class RaftLogException extends RuntimeException
    permits AccessRefusedException,
        AppendOutcomeUnknownException,
        BackpressureException,
        CommandSkippedException,
        CorruptedLogException,
        LogFailedException,
        NoLeaderException,
        NodeClosedException,
        NodeStartException,
        OffsetOutOfRangeException,
        OffsetTrimmedException,
        ProducerFencedException,
        SequenceGapException,
        SequenceReusedException,
        SequenceTrimmedException,
        StaleReadException,
        StateMachineStoppedException,
        SubscriptionFencedException,
        TooManySubscriptionsException,
        UnknownProducerException,
        UnreadableAnswerException {
  private static final long serialVersionUID = 1;

  /** Whether the record of a failed append is in the log. */
  public enum Fate {
    /**
     * The record is definitely not in the log, and this call will never append it. A failed read
     * always reports this value.
     */
    NOT_APPENDED,
    /**
     * The record may be in the log, now or later. To find out, append again with the same producer,
     * sequence and payload. That is safe until the producer id expires or is evicted.
     */
    UNKNOWN
  }

  RaftLogException(String message, @Nullable Throwable cause) {
    // Messages quote request ids and names, which must not split a log line.
    super(Printable.of(message), cause);
  }

  /** Copies an exception for the thread that rethrows it. */
  RaftLogException(RaftLogException original) {
    super(original.getMessage(), original.getCause());
    addSuppressed(original);
  }

  /**
   * Whether the record of the failed append is in the log.
   *
   * @return whether the record may be in the log
   */
  public abstract Fate fate();

  /**
   * Copies this exception, with the calling thread's stack trace and the original as suppressed
   * exception. The original was created on a node's thread, whose stack trace does not show the
   * caller. Several callers may get the same original, so it must not be changed.
   */
  abstract RaftLogException rethrown();
}
