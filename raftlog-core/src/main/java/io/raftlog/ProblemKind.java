package io.raftlog;

/**
 * What a consumer's {@linkplain ConsumerStatus#problem problem} is about. {@link
 * ConsumerStatus#state} tells whether the problem blocks the consumer.
 *
 * <p>Later releases may add kinds, so give a {@code switch} a default branch.
 */
public enum ProblemKind {
  /** The consumer has no problem. */
  NONE,

  /** A transactional consumer has found something that an operator should check, and continues. */
  WARNING,

  /** The next record is waiting for its {@linkplain ConsumeOptions#withDelay delay}, as planned. */
  DELAYED,

  /**
   * A slice's previous owner ended or lost its lease without handing the slice over. The slice's
   * records are therefore delivered one at a time, in case one of them crashes or freezes the
   * process.
   */
  EXAMINING,

  /**
   * The group cannot switch to its new slice count yet. Meanwhile this consumer is either idle or
   * handling the records of all slices.
   */
  SLICE_COUNT_CHANGE,

  /**
   * The record at {@link ConsumerStatus#blockedOffset} has failed, or cannot be read or sent to the
   * dead-letter log.
   */
  RECORD,

  /** A handler call has been running for over a minute. */
  HUNG_HANDLER,

  /**
   * The consumer is waiting for something outside raftlog, such as a database; see {@link
   * RetryLaterException}.
   */
  ENVIRONMENT,

  /**
   * This instance cannot handle records, for a reason that concerns only itself; see {@link
   * UnfitInstanceException}. Its slices move to another instance if one can handle them.
   */
  INSTANCE,

  /** Any other problem, such as a missing dead-letter log, permission or leader. */
  OTHER,

  /**
   * Some keys wait after {@link RetryLaterException#forKey}, and the other keys continue. A slice
   * that has reached the limit of waiting keys reports {@link #ENVIRONMENT} instead.
   */
  WAITING_KEYS
}
