package io.raftlog.examples.web;

import java.util.Map;
import java.util.function.Supplier;

/** An HTTP status, and an immutable value that is sent as JSON. */
public record Reply(int status, Object body) {
  public static Reply ok(Object body) {
    return new Reply(200, body);
  }

  public static Reply error(int status, String reason) {
    return new Reply(status, Map.of("error", reason));
  }

  public static Reply error(int status, Throwable reason) {
    return error(status, String.valueOf(reason.getMessage()));
  }

  /**
   * Runs an action, and converts a {@link Refusal} to an error reply. Other exceptions propagate,
   * because they may have left a change partially applied.
   */
  public static Reply of(Supplier<Reply> action) {
    try {
      return action.get();
    } catch (Refusal refusal) {
      return error(refusal.status, refusal);
    }
  }
}
