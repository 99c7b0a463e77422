package io.raftlog.spring.internal.listeners;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import java.util.List;

/**
 * Runs listeners in database transactions. Refers to no class of spring-jdbc, which is optional.
 * Thread-safe.
 */
public interface ListenerTransactions {
  /**
   * An implementation that adds no transactions. Used in an application without spring-jdbc, and
   * for listeners without a subscription.
   */
  ListenerTransactions NONE = new ListenerTransactions() {};

  /** Rejects a method whose changes would not be part of the listener's transaction. */
  default void check(ListenerMethod listener) {}

  /** Runs an action if the listener's current transaction commits, or now if it uses none. */
  default void onCommit(Runnable action) {
    action.run();
  }

  /** Applies the settings under {@code raftlog.jdbc} to a listener's options. */
  default ConsumeOptions configure(ConsumeOptions options) {
    return options;
  }

  /**
   * Wraps the handler that calls a listener's methods, to add transactions and to classify SQL
   * failures.
   */
  default ConsumeHandler<List<LogRecord>> wrap(
      RaftLog log,
      List<ListenerMethod> methods,
      ConsumeOptions options,
      ConsumeHandler<List<LogRecord>> handler) {
    return handler;
  }
}
