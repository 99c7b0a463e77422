package io.raftlog.harness;

import org.jspecify.annotations.Nullable;

/** Fails an end-to-end test, with a message for the user who started the test. */
public final class TrialException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TrialException(String message) {
    this(message, null);
  }

  public TrialException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Throws with the given message if the condition is false. */
  public static void unless(boolean condition, String failure) {
    if (!condition) {
      throw new TrialException(failure);
    }
  }
}
