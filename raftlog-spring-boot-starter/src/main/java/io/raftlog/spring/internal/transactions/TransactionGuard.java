package io.raftlog.spring.internal.transactions;

import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.spring.internal.listeners.ListenerMethod;
import java.time.Duration;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Refuses a template's append if a rollback could contradict its record. A listener's own
 * transaction is exempt, because its rollback redelivers the listener's record. Works without
 * spring-tx, which is optional. Thread-safe.
 */
public final class TransactionGuard {
  /** The name of the transactions of a listener with {@code transactional = true}. */
  static final String LISTENER_TRANSACTION = "raftlog-listener";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final boolean HAS_SPRING_TX =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          TransactionGuard.class.getClassLoader());

  private TransactionGuard() {}

  /** Throws {@link IllegalStateException} if the calling thread must not append. */
  public static void check() {
    if (!HAS_SPRING_TX
        || !TransactionSynchronizationManager.isActualTransactionActive()
        || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return;
    }
    String name = TransactionSynchronizationManager.getCurrentTransactionName();
    if (LISTENER_TRANSACTION.equals(name)
        || ListenerMethod.isRunning(name)
        || CompletedTransactions.includesCurrent()) {
      return;
    }
    String problem =
        "the RaftLogTemplate cannot append in %s, because a rollback would not undo the append. Use RaftLogOutbox, append in TransactionPhase.AFTER_COMMIT, or suspend the transaction with Propagation.NOT_SUPPORTED"
            .formatted(name == null ? "a transaction" : "the transaction " + name);
    // The fault is in the listener's code, so its records must not become dead letters.
    throw new IllegalStateException(
        problem,
        HandlerScope.current() == null
            ? null
            : new UnfitInstanceException(problem, RETRY_DELAY, null));
  }
}
