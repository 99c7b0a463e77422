package io.raftlog.spring.internal.transactions;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Tells whether the calling thread's transaction has already committed or rolled back. While its
 * callbacks run, Spring still reports an active transaction, although it will not commit again.
 * Loaded only if spring-tx is present. Thread-safe.
 */
public final class CompletedTransactions {
  /**
   * A thread-bound resource that marks a completed transaction.
   *
   * @param resources the resources that were bound at its end, such as its connection
   */
  private record Mark(List<Object> resources) {}

  /**
   * Sets the {@link Mark} when a transaction ends, before any other after-commit or
   * after-completion callback runs. The mark must not be set earlier, because JPA flushes inside
   * the commit and its entity callbacks may add outbox rows.
   */
  private record SetMark(TransactionExecution transaction, Mark mark)
      implements TransactionSynchronization, PriorityOrdered {
    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
      TransactionSynchronizationManager.bindResource(transaction, mark);
    }

    @Override
    public void afterCompletion(int status) {
      if (!TransactionSynchronizationManager.hasResource(transaction)) {
        afterCommit();
      }
    }
  }

  /** Belongs to a transaction that has begun in the callbacks of this many completed ones. */
  private record BegunAfter(int marks) implements TransactionSynchronization {}

  private record Listener() implements TransactionExecutionListener {
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      int marks = marks().size();
      if (marks > 0 && failure == null && hasOwnCallbacks(transaction)) {
        TransactionSynchronizationManager.registerSynchronization(new BegunAfter(marks));
      }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (hasOwnCallbacks(transaction)) {
        Mark mark =
            new Mark(List.copyOf(TransactionSynchronizationManager.getResourceMap().values()));
        TransactionSynchronizationManager.registerSynchronization(new SetMark(transaction, mark));
      }
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      beforeCommit(transaction);
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      TransactionSynchronizationManager.unbindResourceIfPossible(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
      afterCommit(transaction, failure);
    }

    private static boolean hasOwnCallbacks(TransactionExecution transaction) {
      return transaction.isNewTransaction()
          && TransactionSynchronizationManager.isSynchronizationActive();
    }
  }

  private record Watcher(ConfigurableBeanFactory beans)
      implements BeanPostProcessor, SmartInitializingSingleton {
    /** No post-processor sees the beans of a parent context, or a registered singleton. */
    @Override
    public void afterSingletonsInstantiated() {
      BeanFactory next = beans;
      while (next instanceof ConfigurableBeanFactory factory) {
        for (String name : factory.getSingletonNames()) {
          if (factory.getSingleton(name) instanceof PlatformTransactionManager manager) {
            watch(manager);
          }
        }
        next = factory.getParentBeanFactory();
      }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      if (bean instanceof PlatformTransactionManager manager) {
        watch(manager);
      }
      return bean;
    }
  }

  private CompletedTransactions() {}

  /** Returns a post-processor that watches each transaction manager bean. */
  public static BeanPostProcessor watcher(ConfigurableBeanFactory beans) {
    return new Watcher(beans);
  }

  /**
   * Lets a manager mark its completed transactions, and {@linkplain AwaitedWrites wait for a
   * handler's writes}. A second call has no effect.
   */
  static void watch(PlatformTransactionManager manager) {
    if (manager instanceof ConfigurableTransactionManager configurable) {
      // Copy the list, because running transactions may be iterating over it.
      var listeners = new ArrayList<>(configurable.getTransactionExecutionListeners());
      if (!listeners.contains(new Listener())) {
        listeners.addAll(0, List.of(new Listener(), new AwaitedWrites()));
        configurable.setTransactionExecutionListeners(listeners);
      }
    }
  }

  /** Whether the transaction that has bound a resource has completed. */
  static boolean includesTransactionOf(@Nullable Object resource) {
    return !TransactionSynchronizationManager.isSynchronizationActive()
        || marks().stream().anyMatch(mark -> mark.resources().contains(resource));
  }

  /** Whether the innermost transaction has completed. */
  static boolean includesCurrent() {
    if (!TransactionSynchronizationManager.isSynchronizationActive()) {
      return true;
    }
    int marks = marks().size();
    return marks == 0
        ? isInCallback()
        : !TransactionSynchronizationManager.getSynchronizations().contains(new BegunAfter(marks));
  }

  /** Finds the callbacks of a transaction manager that is no bean, and therefore sets no marks. */
  private static boolean isInCallback() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame ->
                        frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                            && frame.getMethodName().startsWith("invokeAfter")));
  }

  private static List<Mark> marks() {
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(Mark.class::isInstance)
        .map(Mark.class::cast)
        .toList();
  }
}
