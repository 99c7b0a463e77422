package io.raftlog.spring;

/**
 * The state of a {@link RaftLogListener} in this process.
 *
 * @param name the bean's name and the method's
 * @param log the id of the log
 * @param subscription the subscription's name; empty without one
 * @param state what the listener does
 * @param handled the records that it has handled or passed over since the process started
 * @param failures its failed attempts since then
 * @param deadLetters its dead letters since then
 * @param problem why it is retrying; empty in other states
 */
public record ListenerStatus(
    String name,
    String log,
    String subscription,
    State state,
    long handled,
    long failures,
    long deadLetters,
    String problem) {
  /** What a listener does. */
  public enum State {
    /** Waits while another instance has the subscription, or until the log has a leader. */
    STANDBY,
    /** Handles records, or waits for the next. */
    ACTIVE,
    /**
     * Repeats a record or a call of the log that has failed, waits for a missing log, or has been
     * in one call for a minute.
     */
    RETRYING,
    /** Does not run. */
    STOPPED
  }
}
