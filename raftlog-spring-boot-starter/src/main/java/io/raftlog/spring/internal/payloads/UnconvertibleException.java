package io.raftlog.spring.internal.payloads;

/** A record cannot become a listener's arguments. Another attempt would fail too. */
public final class UnconvertibleException extends Exception {
  private static final long serialVersionUID = 1;

  public final long offset;

  /** For health checks, which must not show a foreign message: it may quote the payload. */
  public final String problem;

  public UnconvertibleException(long offset, Exception cause) {
    super(cause);
    this.offset = offset;
    this.problem =
        cause instanceof Payloads.MismatchException
            ? String.valueOf(cause.getMessage())
            : cause.getClass().getName();
  }

  /** A dead letter's header has this text, and must name the converter's exception. */
  @Override
  @SuppressWarnings("OverrideThrowableToString") // getMessage cannot drop this class's name.
  public String toString() {
    return String.valueOf(getCause());
  }
}
