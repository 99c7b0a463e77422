package io.raftlog.internal.consumer.failures;

import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens after a failed handler call. {@code FailureRuleTest} lists all cases, and
 * {@code Retries} carries out the decision. Integrations such as raftlog-jdbc select a case through
 * the exception that they throw.
 */
public final class FailureRule {
  /** How a handler call has failed. */
  public enum Failure {
    /** The handler threw an exception that none of the other constants covers. */
    EXCEPTION,
    /** The handler exceeded its timeout. */
    TIMEOUT,
    /** The handler threw {@link RetryLaterException}. */
    ENVIRONMENT,
    /** The handler threw an exception from {@code forKey}, and the key may wait alone. */
    KEY,
    /** The handler threw {@link UnfitInstanceException}. */
    INSTANCE;

    public static Failure thrown(@Nullable RetryLaterException later) {
      if (later == null) {
        return EXCEPTION;
      }
      return later instanceof UnfitInstanceException ? INSTANCE : ENVIRONMENT;
    }
  }

  /** What happens to the records of the call. */
  public enum Next {
    /**
     * The records are redelivered in smaller batches; see {@link BatchLimit}. No attempt is used.
     */
    SPLIT_BATCH,
    /**
     * The failure counts as an attempt. A backoff follows, or the dead-letter log after the last
     * attempt.
     */
    USE_ATTEMPT,
    /** The slice waits as long as the handler has requested. No attempt is used. */
    WAIT,
    /** The record's key waits, and the slice continues. No attempt is used. */
    PARK_KEY,
    /** The next owner gets the records. No attempt is used. */
    HAND_OVER
  }

  private FailureRule() {}

  /**
   * Decides what follows a failed call.
   *
   * @param records the number of records in the call
   * @param isReleasing whether a rebalance, pause or close has begun, which may have caused an
   *     exception
   */
  public static Next decide(Failure failure, int records, boolean isReleasing) {
    Next blamed = records > 1 ? Next.SPLIT_BATCH : Next.USE_ATTEMPT;
    return switch (failure) {
      case EXCEPTION -> isReleasing ? Next.HAND_OVER : blamed;
      case TIMEOUT -> blamed;
      case KEY -> records > 1 ? Next.SPLIT_BATCH : Next.PARK_KEY;
      case ENVIRONMENT, INSTANCE -> Next.WAIT;
    };
  }
}
