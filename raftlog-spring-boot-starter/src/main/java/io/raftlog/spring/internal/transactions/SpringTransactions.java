package io.raftlog.spring.internal.transactions;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.jdbc.Transactions;
import io.raftlog.spring.internal.listeners.ListenerMethod;
import io.raftlog.spring.internal.listeners.ListenerTransactions;
import io.raftlog.spring.internal.properties.AddedProperties;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/** Runs transactional listeners in the application's transaction manager. Thread-safe. */
public final class SpringTransactions implements ListenerTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(SpringTransactions.class);

  private static final Duration OUTAGE_BACKOFF = Duration.ofSeconds(1);
  private static final Set<Integer> ESCAPING_PROPAGATIONS =
      Set.of(
          TransactionDefinition.PROPAGATION_REQUIRES_NEW,
          TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
          TransactionDefinition.PROPAGATION_NEVER);

  /** Unlike afterCommit, afterCompletion runs even if another callback has thrown. */
  private record OnCommit(Runnable action) implements TransactionSynchronization {
    @Override
    public void afterCompletion(int status) {
      if (status == STATUS_COMMITTED) {
        action.run();
      }
    }
  }

  private final ApplicationDatabase database;
  private final BeanFactory beans;
  private final PlatformTransactionManager manager;
  private final AddedProperties.Jdbc settings;

  public SpringTransactions(
      ApplicationDatabase database, BeanFactory beans, AddedProperties.Jdbc settings) {
    this.database = database;
    this.beans = beans;
    this.settings = settings;
    manager = beans.getBean(PlatformTransactionManager.class);
  }

  @Override
  public void check(ListenerMethod listener) {
    database.open();
    TransactionAttribute declared =
        new AnnotationTransactionAttributeSource(false)
            .getTransactionAttribute(
                listener.method(), AopProxyUtils.ultimateTargetClass(listener.bean()));
    if (declared == null) {
      return;
    }
    Assert.isTrue(
        !ESCAPING_PROPAGATIONS.contains(declared.getPropagationBehavior()),
        "@Transactional with REQUIRES_NEW, NOT_SUPPORTED or NEVER leaves the listener's transaction; use the default propagation");
    Assert.isTrue(
        declared.getIsolationLevel() <= TransactionDefinition.ISOLATION_READ_COMMITTED,
        "a transactional listener runs at READ_COMMITTED; remove the isolation level from @Transactional, and lock rows instead");
    String qualifier = Objects.requireNonNullElse(declared.getQualifier(), "");
    Assert.isTrue(
        qualifier.isEmpty()
            || manager.equals(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, PlatformTransactionManager.class, qualifier)),
        "a transactional listener must use the primary transaction manager, but @Transactional names \"%s\""
            .formatted(qualifier));
  }

  @Override
  public ConsumeOptions configure(ConsumeOptions options) {
    // Each transaction occupies a pooled connection.
    return options
        .withThreads(Math.min(options.threads(), settings.listenerThreads()))
        .withStoreTracking(settings.storeTracking());
  }

  @Override
  public ConsumeHandler<List<LogRecord>> wrap(
      RaftLog log,
      String subscription,
      ConsumeOptions options,
      ConsumeHandler<List<LogRecord>> handler) {
    return database
        .open()
        .withTransactions(this::run)
        .transactional(
            log,
            subscription,
            options,
            (connection, records) -> {
              try {
                handler.handle(records);
                // JPA defers its statements, but the offset must be written last.
                new TransactionTemplate(manager).executeWithoutResult(TransactionStatus::flush);
              } catch (Exception e) {
                throwIfOutage(e);
                throw e;
              }
            });
  }

  @Override
  public void onCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(new OnCommit(action));
  }

  private void run(Transactions.Work work) throws Exception {
    TransactionStatus status = begin();
    AtomicBoolean isCommitted = new AtomicBoolean();
    try {
      Connection connection = boundConnection();
      onCommit(() -> isCommitted.set(true));
      work.run(connection);
      manager.commit(status);
    } catch (Exception | Error e) {
      if (isCommitted.get()) {
        // The records are applied, so they must not become dead letters.
        LOG.error("a callback failed after a listener's transaction had committed", e);
        return;
      }
      rollBack(status, e);
      throwIfOutage(e);
      throw e;
    }
  }

  private TransactionStatus begin() {
    DefaultTransactionDefinition definition =
        new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    definition.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
    try {
      return manager.getTransaction(definition);
    } catch (RuntimeException e) {
      throw outage(e);
    }
  }

  private Connection boundConnection() {
    if (!TransactionSynchronizationManager.hasResource(database.dataSource())) {
      throw new RetryLaterException(
          "the primary transaction manager (%s) does not manage the primary DataSource; configure both for the same database"
              .formatted(manager.getClass().getName()),
          OUTAGE_BACKOFF);
    }
    return DataSourceUtils.getConnection(database.dataSource());
  }

  /** A rollback fails if the connection is broken, which may also have caused the first failure. */
  private void rollBack(TransactionStatus status, Throwable failure) {
    try {
      if (!status.isCompleted()) {
        manager.rollback(status);
      }
    } catch (RuntimeException e) {
      e.addSuppressed(failure);
      throw outage(e);
    }
  }

  private static void throwIfOutage(Throwable failure) {
    if (ListenerMethod.findRetryLater(failure).isEmpty() && isOutage(failure)) {
      throw outage(failure);
    }
  }

  /** Recognizes Spring's exceptions. raftlog-jdbc recognizes the SQL states of an outage itself. */
  private static boolean isOutage(Throwable failure) {
    return ListenerMethod.causesOf(failure).noneMatch(SpringTransactions::mayBePermanent)
        && ListenerMethod.causesOf(failure)
            .anyMatch(
                cause ->
                    cause instanceof CannotCreateTransactionException
                        || cause instanceof DataAccessResourceFailureException
                        || cause instanceof RecoverableDataAccessException
                        || cause instanceof TransientDataAccessException);
  }

  /**
   * Spring groups these failures with outages, but a record can cause them on every attempt. SQL
   * state class 54 is an exceeded limit, such as a value that is too large for an index.
   */
  private static boolean mayBePermanent(Throwable cause) {
    return cause instanceof OptimisticLockingFailureException
        || cause instanceof NestedTransactionNotSupportedException
        || (cause instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).startsWith("54"));
  }

  /** Omits the failure's message, which may contain data of the record. */
  private static RetryLaterException outage(Throwable failure) {
    return new RetryLaterException(
        "the database is unavailable or busy: " + failure.getClass().getName(),
        OUTAGE_BACKOFF,
        failure);
  }
}
