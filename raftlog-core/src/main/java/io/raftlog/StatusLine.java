package io.raftlog;

import java.util.Objects;

/** One of a state machine's {@link StatusLines}. Immutable. */
public final class StatusLine {
  /** The maximum length of a line, in code points. A longer text is truncated. */
  public static final int MAX_LENGTH = 1_000;

  private final String text;
  private final boolean isWarning;

  private StatusLine(String text, boolean isWarning) {
    Objects.requireNonNull(text, "text must not be null");
    this.text =
        text.codePointCount(0, text.length()) <= MAX_LENGTH
            ? text
            : text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH));
    this.isWarning = isWarning;
  }

  /**
   * Creates a line that needs no action.
   *
   * @param text a fact about the state
   * @return the line
   */
  public static StatusLine info(String text) {
    return new StatusLine(text, false);
  }

  /**
   * Creates a line that is listed among the cluster's warnings. It changes neither the readiness of
   * the node nor the exit code of {@code raftlog status}.
   *
   * @param text what is wrong, and what to do
   * @return the line
   */
  public static StatusLine warning(String text) {
    return new StatusLine(text, true);
  }

  /** {@return the text of the line} */
  public String text() {
    return text;
  }

  /** {@return whether an operator should act} */
  public boolean isWarning() {
    return isWarning;
  }

  @Override
  public String toString() {
    return isWarning ? "warning: " + text : text;
  }
}
