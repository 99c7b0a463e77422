package io.raftlog.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * A client's call and its completion.
 *
 * @param invoked the call
 * @param completed the completion; null if the run ended first
 */
public record Operation(Event invoked, @Nullable Event completed) {
  /** The operation's name. */
  public String f() {
    return invoked.f();
  }

  /** Whether the operation succeeded. */
  public boolean ok() {
    return completed != null && completed.type() == Event.Type.OK;
  }

  /** The argument of a call that {@link HistoryWriter#call} has recorded. */
  public String argument() {
    return invoked.text("argument");
  }

  /** The result that {@link HistoryWriter#answered} has recorded; empty if there is none. */
  public String result() {
    return completed == null ? "" : completed.text("result");
  }

  /** The name of the exception's class; empty if there is none. */
  public String error() {
    return completed == null ? "" : completed.text("error");
  }

  @Override
  public String toString() {
    return invoked.toLine() + (completed == null ? "" : " " + completed.toLine());
  }
}
