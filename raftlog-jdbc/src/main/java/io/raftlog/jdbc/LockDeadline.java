package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a wait for a database lock fail before the handler timeout, because that timeout would
 * count as a failed attempt of the record. A transaction begins with a {@code lock_timeout} of half
 * the handler timeout, so only a slow handler needs a shorter lock timeout. Used by the handler's
 * thread.
 */
final class LockDeadline {
  private static final Logger LOG = LoggerFactory.getLogger(LockDeadline.class);

  private static final String SHORTEN =
      """
      SELECT set_config('lock_timeout', ?, true)
      WHERE current_setting('lock_timeout')::interval > ?::interval
      """;

  private final long deadlineNanos;
  private long lockTimeoutNanos;

  LockDeadline(long deadlineNanos, long limitNanos) {
    this.deadlineNanos = deadlineNanos;
    this.lockTimeoutNanos = limitNanos / 2;
  }

  /**
   * Shortens the lock timeout if the deadline is near. Must be called before each statement of the
   * handler.
   */
  void maybeShorten(Connection connection) {
    long remainingNanos = deadlineNanos - System.nanoTime();
    if (lockTimeoutNanos <= remainingNanos / 4 * 3) {
      return;
    }
    lockTimeoutNanos = remainingNanos / 2;
    String timeout = Math.max(1, TimeUnit.NANOSECONDS.toMillis(lockTimeoutNanos)) + " ms";
    try {
      if (Dialect.of(connection) == Dialect.POSTGRESQL) {
        Sql.update(connection, SHORTEN, timeout, timeout);
      }
    } catch (SQLException e) {
      LOG.debug("cannot shorten the lock timeout; the handler's statement reports the cause", e);
    }
  }
}
