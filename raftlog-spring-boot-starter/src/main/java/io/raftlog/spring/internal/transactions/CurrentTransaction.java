package io.raftlog.spring.internal.transactions;

import io.raftlog.Message;
import io.raftlog.jdbc.Outbox;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/** Inserts outbox rows in the calling thread's Spring transaction. Thread-safe. */
public final class CurrentTransaction {
  /** Synchronizations form a set, so a transaction wakes each relay once. */
  private record Wake(Outbox outbox) implements TransactionSynchronization {
    @Override
    public void afterCommit() {
      outbox.wake();
    }
  }

  /**
   * Marks a transaction whose commit has begun. In an afterCommit callback, Spring still reports an
   * active transaction, although it will not commit again.
   */
  private enum CommitMarker implements TransactionExecutionListener, TransactionSynchronization {
    INSTANCE;

    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (transaction.isNewTransaction()
          && TransactionSynchronizationManager.isSynchronizationActive()) {
        TransactionSynchronizationManager.registerSynchronization(this);
      }
    }
  }

  private final DataSource dataSource;
  private final JdbcTemplate jdbc;

  public CurrentTransaction(DataSource dataSource, Iterable<PlatformTransactionManager> managers) {
    this.dataSource = dataSource;
    jdbc = new JdbcTemplate(dataSource);
    for (PlatformTransactionManager manager : managers) {
      if (manager instanceof ConfigurableTransactionManager configurable) {
        // Copy the list, because running transactions may be iterating over it.
        var listeners = new ArrayList<>(configurable.getTransactionExecutionListeners());
        listeners.add(CommitMarker.INSTANCE);
        configurable.setTransactionExecutionListeners(listeners);
      }
    }
  }

  public void checkWritable() {
    Assert.state(
        TransactionSynchronizationManager.isActualTransactionActive()
            && TransactionSynchronizationManager.hasResource(dataSource),
        "cannot add to the outbox without a transaction on the primary DataSource; call it from a"
            + " @Transactional method, or use the RaftLogTemplate");
    Assert.state(
        TransactionSynchronizationManager.isSynchronizationActive()
            && !TransactionSynchronizationManager.getSynchronizations()
                .contains(CommitMarker.INSTANCE),
        "cannot add to the outbox after the transaction has completed; add the message before the"
            + " commit, for example in TransactionPhase.BEFORE_COMMIT");
    Assert.state(
        !TransactionSynchronizationManager.isCurrentTransactionReadOnly(),
        "cannot add to the outbox in a read-only transaction; remove readOnly = true");
  }

  public UUID add(Outbox outbox, Message message, @Nullable Instant due) {
    ConnectionCallback<UUID> insert =
        connection ->
            due == null ? outbox.add(connection, message) : outbox.add(connection, message, due);
    UUID id = Objects.requireNonNull(jdbc.execute(insert));
    TransactionSynchronizationManager.registerSynchronization(new Wake(outbox));
    return id;
  }
}
