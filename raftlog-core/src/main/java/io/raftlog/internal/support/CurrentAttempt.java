package io.raftlog.internal.support;

import org.jspecify.annotations.Nullable;

/** The delivery attempt of the handler call that runs on the current thread. */
public final class CurrentAttempt {
  private static final ThreadLocal<@Nullable Integer> ATTEMPT = new ThreadLocal<>();

  private CurrentAttempt() {}

  public static void set(int attempt) {
    ATTEMPT.set(attempt);
  }

  public static void clear() {
    ATTEMPT.remove();
  }

  public static int get() {
    Integer attempt = ATTEMPT.get();
    if (attempt == null) {
      throw new IllegalStateException(
          "this thread is not running a consumer group's handler; read the attempt in the handler, and pass it to other threads");
    }
    return attempt;
  }
}
