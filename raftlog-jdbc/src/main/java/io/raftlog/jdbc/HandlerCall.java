package io.raftlog.jdbc;

import io.raftlog.LogRecord;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.StoreBatch;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.jdbc.SqlFailure.Phase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One delivery of a batch to the handler. Another thread can abandon the call, for example on a
 * timeout, after which the call can no longer start to commit its transaction.
 */
final class HandlerCall {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerCall.class);

  private record Running(Connection connection, Thread thread) {}

  final StoreBatch batch;

  /** The scope of the consumer's thread, which another thread needs to run the handler. */
  final @Nullable HandlerScope scope = HandlerScope.current();

  /** Set before the call starts, if the consumer has a handler timeout. */
  @Nullable LockDeadline lockDeadline;

  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Running running;
  private volatile Phase phase = Phase.BEFORE_HANDLER;
  private volatile boolean isAbandoned;
  private volatile boolean isAborting;

  HandlerCall(StoreBatch batch) {
    this.batch = batch;
  }

  void run(
      Connection connection,
      TransactionalHandler<? super List<LogRecord>> handler,
      List<LogRecord> records)
      throws Exception {
    ConnectionGuard guard =
        new ConnectionGuard(connection, this::isRunning, () -> beforeStatement(connection));
    enter(connection);
    try {
      handler.handle(guard.connection(), records);
      SQLException swallowed = guard.fatalFailure();
      if (swallowed != null) {
        throw swallowed;
      }
      if (scope != null) {
        // A commit would make the redelivery after a failed write skip the records.
        scope.awaitWrites();
      }
      phase = Phase.AFTER_HANDLER;
    } catch (Exception e) {
      if (!isAbandoned) {
        throw connection.isClosed() ? withReasonForClosing(e, guard.fatalFailure()) : e;
      }
      LOG.debug("an abandoned handler has failed", e);
    } finally {
      leave();
      if (isAborting) {
        // The background abort may still be pending. If the connection returned to the pool alive,
        // that abort could end the transaction of its next user.
        abort(connection);
      }
    }
    if (isAbandoned) {
      throw new TimeoutException(
          "the handler exceeded its timeout, so its transaction was rolled back");
    }
  }

  private void beforeStatement(Connection connection) {
    if (lockDeadline != null) {
      lockDeadline.maybeShorten(connection);
    }
  }

  /**
   * Returns an exception that shows why the connection was closed. The SQL state decides how the
   * failure is handled, but the handler may have replaced the driver's exception.
   */
  private static Exception withReasonForClosing(Exception thrown, @Nullable SQLException fatal) {
    List<SQLException> causes = Problems.find(thrown, SQLException.class).toList();
    if (fatal == null ? !causes.isEmpty() : causes.contains(fatal)) {
      return thrown;
    }
    return new SQLException(
        "the connection to the database was closed",
        fatal == null ? "08006" : fatal.getSQLState(),
        thrown);
  }

  private void enter(Connection connection) {
    lock.lock();
    try {
      if (isAbandoned) {
        throw Problems.blocked("the database did not respond in time");
      }
      running = new Running(connection, Thread.currentThread());
      phase = Phase.IN_HANDLER;
    } finally {
      lock.unlock();
    }
  }

  private void leave() {
    lock.lock();
    try {
      running = null;
      // Clear any pending interrupt, which would close H2's database file or make the next call to
      // the connection pool fail.
      Thread.interrupted();
    } finally {
      lock.unlock();
    }
  }

  private boolean isRunning() {
    lock.lock();
    try {
      return running != null && !isAbandoned;
    } finally {
      lock.unlock();
    }
  }

  /** Returns for how long the delivery has waited for the handler's writes to logs. */
  long waitedNanos() {
    return scope == null ? 0 : scope.waitedNanos();
  }

  boolean hasStarted() {
    return phase != Phase.BEFORE_HANDLER;
  }

  Phase phase() {
    return phase;
  }

  boolean abandonIfNotStarted() {
    lock.lock();
    try {
      isAbandoned |= !hasStarted();
      return !hasStarted();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends the transaction, which frees its locks even if the handler never returns. Returns whether
   * the handler was running. Does not wait for the network.
   */
  boolean abandon() {
    lock.lock();
    try {
      boolean wasAbandoned = isAbandoned;
      isAbandoned = true;
      Running current = running;
      if (current != null && !wasAbandoned) {
        try {
          if (Dialect.of(current.connection) == Dialect.POSTGRESQL) {
            abortInBackground(current.connection);
          } else {
            current.connection.rollback(); // Use a rollback, because H2 ignores Connection.abort.
          }
        } catch (SQLException e) {
          LOG.debug("cannot end the transaction of an abandoned handler", e);
        }
        current.thread.interrupt();
      }
      return current != null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * With TLS, an abort waits for the handler's current write, which a silent server can block for
   * many minutes. Neither the lock nor the slice's next call may wait that long.
   */
  private void abortInBackground(Connection connection) {
    isAborting = true;
    ModuleThreads.factory("raftlog-jdbc-abort").newThread(() -> abort(connection)).start();
  }

  private static void abort(Connection connection) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      LOG.debug("cannot abort the connection of an abandoned handler", e);
    }
  }
}
