package io.raftlog;

import java.time.Instant;
import java.util.List;

/**
 * Lets a {@link StateMachine} describe its state in {@code raftlog status} and the web console.
 * Implement this interface in the state machine's class.
 *
 * <p>A state machine that does not respond within two seconds causes a warning.
 */
public interface StatusLines {
  /** The maximum number of lines that are shown for one state machine. */
  int MAX_LINES = 100;

  /**
   * Describes the state on this member. The method is called between commands, every few seconds
   * while a console is open, so it must be quick, and it must not change the state. An exception is
   * shown as a warning, and the state machine keeps running.
   *
   * @param now this member's wall clock, for comparisons with {@link LogRecord#timestamp}
   * @return up to {@link #MAX_LINES} lines, the most important first. Anyone with the admin
   *     endpoint's read-only token can read them
   */
  List<StatusLine> statusLines(Instant now);
}
