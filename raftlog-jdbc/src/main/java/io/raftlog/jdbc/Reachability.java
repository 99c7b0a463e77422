package io.raftlog.jdbc;

import io.raftlog.RetryLaterException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tracks how long this instance has been unable to get any database connection. Thread-safe. */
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
  private int connectionsInUse;
  private long lastSuccessNanos;
  private boolean isFailing;
  private long failingSinceNanos;

  Reachability(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.lastSuccessNanos = clockNanos.getAsLong();
  }

  /** Records the result of a request for a connection that began at the given time. */
  synchronized void record(boolean succeeded, long startNanos) {
    if (succeeded) {
      lastSuccessNanos = clockNanos.getAsLong();
    } else if (!isFailing) {
      failingSinceNanos = startNanos - lastSuccessNanos > 0 ? startNanos : lastSuccessNanos;
    }
    isFailing = !succeeded;
  }

  /**
   * Whether this instance has had no connection for {@link #LIMIT}. Returns false while any
   * connection is in use, because this instance's own handlers may just have exhausted the pool.
   */
  synchronized boolean isLost() {
    return isFailing
        && connectionsInUse == 0
        && clockNanos.getAsLong() - failingSinceNanos >= LIMIT.toNanos();
  }

  synchronized boolean isInUse() {
    return connectionsInUse > 0;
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
      var unused =
          request
              .timeout
              .completeOnTimeout(
                  true, (isLost() ? RETRY_WAIT : LIMIT).toNanos(), TimeUnit.NANOSECONDS)
              .thenRun(request::interruptIfWaiting);
    }
    return request;
  }

  /** One use of a connection, from the request to the pool until the connection is returned. */
  final class Request implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final long startNanos = clockNanos.getAsLong();
    private final CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    private boolean isWaiting = true;
    private boolean isConnected;
    private boolean hasTimedOut;

    private synchronized void interruptIfWaiting() {
      if (isWaiting) {
        hasTimedOut = true;
        thread.interrupt();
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

    synchronized void connected() {
      stopWaiting();
      isConnected = true;
      synchronized (Reachability.this) {
        connectionsInUse++;
        record(true, startNanos);
      }
    }

    /**
     * Throws a timeout exception if the request failed because this class interrupted it. The
     * pool's own exception would report an interrupt, which would confuse an operator.
     */
    synchronized void throwIfTimedOut(Exception failure) throws SQLException {
      if (hasTimedOut && !isConnected) {
        SQLException timedOut =
            new SQLTransientConnectionException(
                "the data source has provided no connection for %d s".formatted(LIMIT.toSeconds()),
                "08001");
        timedOut.addSuppressed(failure);
        throw timedOut;
      }
    }

    private void stopWaiting() {
      if (isWaiting && hasTimedOut) {
        Thread.interrupted();
      }
      isWaiting = false;
      timeout.complete(false);
    }

    @Override
    public synchronized void close() {
      stopWaiting();
      synchronized (Reachability.this) {
        if (isConnected) {
          connectionsInUse--;
          lastSuccessNanos = clockNanos.getAsLong();
          failingSinceNanos = lastSuccessNanos;
        } else {
          record(false, startNanos);
        }
      }
    }
  }
}
