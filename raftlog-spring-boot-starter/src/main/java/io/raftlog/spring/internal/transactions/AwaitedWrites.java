package io.raftlog.spring.internal.transactions;

import io.raftlog.internal.shared.writes.HandlerScope;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Makes each writable transaction on a handler's thread wait for the handler's writes. Spring calls
 * this listener after the application's before-commit callbacks, and rolls back if it throws.
 */
record AwaitedWrites() implements TransactionExecutionListener {
  @Override
  public void beforeCommit(TransactionExecution transaction) {
    HandlerScope scope = HandlerScope.current();
    if (scope != null && transaction.isNewTransaction() && !transaction.isReadOnly()) {
      scope.awaitWrites();
    }
  }
}
