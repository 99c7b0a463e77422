package io.raftlog.spring;

/** A record cannot become a listener's arguments. Another attempt would fail too. */
final class UnconvertibleException extends Exception {
  private static final long serialVersionUID = 1;

  final long offset;

  /** For health checks, which must not show a foreign message: it may quote the payload. */
  final String problem;

  UnconvertibleException(long offset, Exception cause) {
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
