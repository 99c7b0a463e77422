package io.raftlog.spring;

/**
 * The status of a {@link RaftLogListener} in this process. The counts begin when the process
 * starts.
 *
 * <p>An {@code ACTIVE} listener can report a problem too: a warning, a wait for a record's delay or
 * for a change of the concurrency, or a search for a record that crashed or froze the process.
 *
 * @param name the listener's name, as {@code bean.method}, or {@code bean.first+second} if it has
 *     several methods
 * @param log the id of the log
 * @param subscription the name of the consumer group; empty if the listener has none
 * @param state what the listener is doing
 * @param handled the number of records that the listener has processed, or ignored because they
 *     belong to another listener or {@link RaftLogType} excludes them. {@link
 *     RaftLogListeners#skipped} counts skipped records of unknown types separately
 * @param failures the number of failed delivery attempts
 * @param deadLetters the number of records sent to the dead-letter log
 * @param problem why the listener is retrying, waiting or cannot receive records; otherwise empty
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
    /**
     * The listener is idle, because other instances receive the records, its consumer group is
     * paused, or the log has no leader.
     */
    STANDBY,
    /**
     * The listener is processing records, waiting for the next record, or waiting until that
     * record's configured delay has passed.
     */
    ACTIVE,
    /**
     * The listener is retrying a record or a log operation, is waiting for a missing log, or has
     * been in one call for over a minute.
     */
    RETRYING,
    /**
     * The listener has not been started, has been stopped, or has ended because its consumer group
     * was removed.
     */
    STOPPED
  }
}
