package io.raftlog.spring.internal.payloads;

import io.raftlog.internal.shared.RedactedException;
import org.springframework.core.NestedExceptionUtils;

/**
 * Describes a converter's exception by its class and the failed field. The exception's message is
 * left out, because it can quote the payload.
 */
final class ConversionFailures {
  private ConversionFailures() {}

  /** Returns the exception for a failed call, with a message and causes that are safe to log. */
  static IllegalArgumentException rejection(String prefix, Exception failure) {
    return new IllegalArgumentException(prefix + describe(failure), RedactedException.of(failure));
  }

  static String describe(Exception failure) {
    if (failure instanceof Payloads.MismatchException) {
      return String.valueOf(failure.getMessage());
    }
    return NestedExceptionUtils.getMostSpecificCause(failure) instanceof RejectionException rejected
        ? String.valueOf(rejected.getMessage())
        : failure.getClass().getName() + JacksonFailure.of(failure).details();
  }
}
