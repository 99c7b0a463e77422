package io.raftlog;

/**
 * What a consumer's {@linkplain ConsumerStatus#problem problem} is about. {@link
 * ConsumerStatus#state} tells whether the problem blocks the consumer.
 *
 * <p>Later releases may add kinds, so this is not an enum. Compare kinds with {@code equals}.
 */
public final class ProblemKind {
  /** The consumer has no problem. */
  public static final ProblemKind NONE = new ProblemKind("NONE");

  /** A transactional consumer has found something that an operator should check, and continues. */
  public static final ProblemKind WARNING = new ProblemKind("WARNING");

  /** The next record is waiting for its {@linkplain ConsumeOptions#withDelay delay}, as planned. */
  public static final ProblemKind DELAYED = new ProblemKind("DELAYED");

  /**
   * A slice's previous owner ended or lost its lease without handing the slice over. The slice's
   * records are therefore delivered one at a time, in case one of them crashes or freezes the
   * process.
   */
  public static final ProblemKind EXAMINING = new ProblemKind("EXAMINING");

  /**
   * The group cannot switch to its new slice count yet. Meanwhile this consumer is either idle or
   * handling the records of all slices.
   */
  public static final ProblemKind SLICE_COUNT_CHANGE = new ProblemKind("SLICE_COUNT_CHANGE");

  /**
   * The record at {@link ConsumerStatus#blockedOffset} has failed, or cannot be read or sent to the
   * dead-letter log.
   */
  public static final ProblemKind RECORD = new ProblemKind("RECORD");

  /** A handler call has been running for over a minute. */
  public static final ProblemKind HUNG_HANDLER = new ProblemKind("HUNG_HANDLER");

  /**
   * The consumer is waiting for something outside raftlog, such as a database; see {@link
   * RetryLaterException}.
   */
  public static final ProblemKind ENVIRONMENT = new ProblemKind("ENVIRONMENT");

  /**
   * This instance cannot handle records, for a reason that concerns only itself; see {@link
   * UnfitInstanceException}. Its slices move to another instance if one can handle them.
   */
  public static final ProblemKind INSTANCE = new ProblemKind("INSTANCE");

  /** Any other problem, such as a missing dead-letter log, permission or leader. */
  public static final ProblemKind OTHER = new ProblemKind("OTHER");

  private final String name;

  private ProblemKind(String name) {
    this.name = name;
  }

  /** {@return the name of this kind's constant} */
  public String name() {
    return name;
  }

  @Override
  public String toString() {
    return name;
  }
}
