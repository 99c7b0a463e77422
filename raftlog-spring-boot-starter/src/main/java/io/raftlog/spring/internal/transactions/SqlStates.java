package io.raftlog.spring.internal.transactions;

import io.raftlog.internal.shared.Causes;
import io.raftlog.spring.internal.listeners.ListenerMethod;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionSystemException;

/**
 * Gives Spring's exceptions an SQL state. raftlog-jdbc then decides from the state whether a
 * failure counts as a delivery attempt; the starter makes no such decision.
 */
final class SqlStates {
  private static final String NO_CONNECTION = "08001";
  private static final String CONNECTION_LOST = "08006";
  private static final String LOCK_CONFLICT = "40001";

  /** raftlog-jdbc's own state for a connection that was closed for an unknown reason. */
  private static final String CLOSED = "08R00";

  private SqlStates() {}

  /**
   * Returns an {@link SQLException} with a suitable SQL state and the failure as its cause, or the
   * listener's own failure if no state needs to be added.
   */
  static Exception addTo(Exception failure) {
    if (ListenerMethod.findRetryLater(failure).isPresent()) {
      return failure;
    }
    // The text omits the failure's message, which may contain data of the record.
    String text = failure.getClass().getName();
    if (Causes.of(failure).anyMatch(SqlStates::isFailureToConnect)) {
      // A failure to connect is never the record's fault, so override any SQL state that it has,
      // such as the one for a wrong password.
      return new SQLTransientConnectionException(text, NO_CONNECTION, failure);
    }
    if (failure instanceof TransactionSystemException rollback
        && rollback.getApplicationException() instanceof Exception original) {
      // The rollback has failed, so Spring has thrown its own exception in place of the listener's.
      // Use the listener's exception if it has an SQL state, and otherwise assume a lost
      // connection.
      return hasState(original) ? original : new SQLException(text, CONNECTION_LOST, failure);
    }
    if (hasState(failure)) {
      return failure;
    }
    if (Causes.of(failure).anyMatch(SqlStates::isResourceFailure)) {
      return new SQLException(text, CONNECTION_LOST, failure);
    }
    if (Causes.of(failure).anyMatch(SqlStates::isFailedRollback)) {
      return new SQLException(text, CLOSED, failure);
    }
    return Causes.of(failure).anyMatch(PessimisticLockingFailureException.class::isInstance)
        ? new SQLException(text, LOCK_CONFLICT, failure)
        : failure;
  }

  /** Whether a result of {@link #addTo} reports a broken connection or a server shutdown. */
  static boolean isConnectionLost(Exception failure) {
    return Causes.of(failure)
        .anyMatch(
            cause ->
                cause instanceof SQLException sql
                    && String.valueOf(sql.getSQLState()).matches("(08|57P).*"));
  }

  /**
   * Whether an exception reports a rollback that the connection has rejected. After a pool has
   * closed a broken connection, Spring throws only that exception, and drops the one with the SQL
   * state. JPA's validation failures have the same class, but another cause.
   */
  private static boolean isFailedRollback(Throwable cause) {
    boolean endsTransaction =
        cause instanceof TransactionSystemException
            || cause.getClass().getName().equals("org.hibernate.TransactionException");
    return endsTransaction && cause.getCause() instanceof SQLException;
  }

  private static boolean hasState(Throwable failure) {
    return Causes.of(failure)
        .anyMatch(cause -> cause instanceof SQLException sql && sql.getSQLState() != null);
  }

  private static boolean isFailureToConnect(Throwable cause) {
    return cause instanceof CannotGetJdbcConnectionException
        || (cause instanceof CannotCreateTransactionException
            && !(cause instanceof NestedTransactionNotSupportedException));
  }

  private static boolean isResourceFailure(Throwable cause) {
    return cause instanceof DataAccessResourceFailureException
        || cause instanceof RecoverableDataAccessException
        || cause instanceof TransientDataAccessResourceException;
  }
}
