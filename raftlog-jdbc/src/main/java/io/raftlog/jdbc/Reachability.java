package io.raftlog.jdbc;

import io.raftlog.RetryLaterException;
import io.raftlog.internal.shared.ModuleThreads;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long this instance has been unable to get any database connection, and whether its
 * connections respond. Thread-safe.
 */
final class Reachability {
  /** After this time without a connection, another instance should take over. */
  static final Duration LIMIT = Duration.ofSeconds(10);

  /**
   * The shorter wait that applies once the database counts as unreachable. The consumer group
   * occasionally assigns slices to this instance again, and these slices should not be stalled for
   * the full {@link #LIMIT} each time.
   */
  private static final Duration RETRY_WAIT = Duration.ofSeconds(1);

  private final LongSupplier clockNanos;
  private final ModuleThreads.Timer timer = ModuleThreads.timer("raftlog-jdbc-timer", 1);

  /** Guards the fields below, and the state of each request. */
  private final ReentrantLock lock = new ReentrantLock();

  private int connectionsInUse;
  private long lastSuccessNanos;
  private boolean isFailing;
  private long failingSinceNanos;

  /** Whether a connection has exceeded its network timeout, and none has worked since. */
  private boolean isSilent;

  Reachability(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.lastSuccessNanos = clockNanos.getAsLong();
  }

  /** Records the result of a request for a connection that began at the given time. */
  void record(boolean succeeded, long startNanos) {
    lock.lock();
    try {
      if (succeeded) {
        lastSuccessNanos = clockNanos.getAsLong();
      } else if (!isFailing) {
        failingSinceNanos = startNanos - lastSuccessNanos > 0 ? startNanos : lastSuccessNanos;
      }
      isFailing = !succeeded;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether this instance has a silent link to the database, or has had no connection for {@link
   * #LIMIT}. The latter does not count while any connection is in use, because this instance's own
   * handlers may just have exhausted the pool.
   */
  boolean isLost() {
    lock.lock();
    try {
      return isSilent
          || (isFailing
              && connectionsInUse == 0
              && clockNanos.getAsLong() - failingSinceNanos >= LIMIT.toNanos());
    } finally {
      lock.unlock();
    }
  }

  boolean isInUse() {
    lock.lock();
    try {
      return connectionsInUse > 0;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Converts a failure that occurred outside a handler into an exception that makes the slice wait.
   * If the database is unreachable, the exception also lets another instance take over.
   */
  RetryLaterException problem(Throwable failure) {
    return isLost() ? Problems.unreachable(failure) : Problems.retryLater(failure);
  }

  /**
   * Starts to track a request for a connection. Must be called on the thread that is about to
   * borrow the connection.
   *
   * @param abandonsWait whether to interrupt the thread if it has no connection within the limit. A
   *     pool may wait much longer; HikariCP does so for 30 seconds
   */
  Request request(boolean abandonsWait) {
    Request request = new Request();
    if (abandonsWait) {
      request.timeout = timer.schedule(request::interruptIfWaiting, isLost() ? RETRY_WAIT : LIMIT);
    }
    return request;
  }

  /** One use of a connection, from the request to the pool until the connection is returned. */
  final class Request implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final long startNanos = clockNanos.getAsLong();
    private volatile @Nullable Future<?> timeout;
    private boolean isWaiting = true;
    private boolean isConnected;
    private boolean hasTimedOut;
    private boolean isBroken;

    private void interruptIfWaiting() {
      lock.lock();
      try {
        if (isWaiting) {
          hasTimedOut = true;
          thread.interrupt();
        }
      } finally {
        lock.unlock();
      }
    }

    /**
     * Records that the request has succeeded. Uses the connection first, because a lazy proxy
     * borrows from its pool only then, and may block or fail.
     */
    void connected(Connection connection) throws SQLException {
      connection.getMetaData();
      connected();
    }

    void connected() {
      lock.lock();
      try {
        stopWaiting();
        isConnected = true;
        connectionsInUse++;
        record(true, startNanos);
      } finally {
        lock.unlock();
      }
    }

    /**
     * Throws a timeout exception if the request failed because this class interrupted it. The
     * pool's own exception would report an interrupt, which would confuse an operator.
     */
    void throwIfTimedOut(Exception failure) throws SQLException {
      lock.lock();
      try {
        if (hasTimedOut && !isConnected) {
          SQLException timedOut =
              new SQLTransientConnectionException(
                  "the data source has provided no connection for %d s"
                      .formatted(LIMIT.toSeconds()),
                  "08001");
          timedOut.addSuppressed(failure);
          throw timedOut;
        }
      } finally {
        lock.unlock();
      }
    }

    /**
     * Records why the use of the connection has failed. Getting a connection does not prove that
     * the database responds, because a pool may not validate it, or a proxy may accept the login.
     */
    void failed(Exception failure) {
      List<SQLException> lost =
          Problems.find(failure, SQLException.class)
              .filter(cause -> String.valueOf(cause.getSQLState()).startsWith("08"))
              .toList();
      lock.lock();
      try {
        isBroken = !lost.isEmpty();
        isSilent |=
            isConnected
                && lost.stream().anyMatch(e -> e.getCause() instanceof SocketTimeoutException);
      } finally {
        lock.unlock();
      }
    }

    private void stopWaiting() {
      if (isWaiting && hasTimedOut) {
        Thread.interrupted();
      }
      isWaiting = false;
      if (timeout != null) {
        timeout.cancel(false);
      }
    }

    @Override
    public void close() {
      lock.lock();
      try {
        stopWaiting();
        if (isConnected) {
          connectionsInUse--;
          isSilent &= isBroken;
          lastSuccessNanos = clockNanos.getAsLong();
          failingSinceNanos = lastSuccessNanos;
        } else {
          record(false, startNanos);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
