package io.raftlog.spring.internal.payloads;

/** A record cannot be converted to a listener's arguments. Retrying would not help. */
public final class UnconvertibleException extends Exception {
  private static final long serialVersionUID = 1;

  public final long offset;

  /** The text for health checks. It omits the converter's message, which may quote the payload. */
  public final String problem;

  public UnconvertibleException(long offset, Exception cause) {
    super(cause);
    this.offset = offset;
    this.problem =
        cause instanceof Payloads.MismatchException
            ? String.valueOf(cause.getMessage())
            : cause.getClass().getName();
  }

  /**
   * Returns the cause's text, without this wrapper's class name. The text goes into a dead-letter
   * header, which should name the converter's exception.
   */
  @Override
  // Overriding getMessage would not be enough, because Throwable.toString adds this class's name.
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return String.valueOf(getCause());
  }
}
