package io.raftlog.spring.internal.payloads;

/** A rule rejects a class or a payload. The message quotes no value, so it is safe to log. */
final class RejectionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("AnnotateFormatMethod") // The starter does not depend on that annotation.
  RejectionException(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}
