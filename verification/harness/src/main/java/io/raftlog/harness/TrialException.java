package io.raftlog.harness;

import org.jspecify.annotations.Nullable;

/** Ends a trial. The message is for the user who started it. */
public final class TrialException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TrialException(String message) {
    this(message, null);
  }

  public TrialException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Ends the trial if a check has failed. */
  public static void unless(boolean condition, String failure) {
    if (!condition) {
      throw new TrialException(failure);
    }
  }
}
