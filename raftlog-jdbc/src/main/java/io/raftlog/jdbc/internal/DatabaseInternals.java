package io.raftlog.jdbc.internal;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.HiddenOptions;
import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.TransactionalHandler;
import java.util.List;

/** The steps of {@link Database#consumeBatches}, for a framework that starts consumers itself. */
public interface DatabaseInternals {
  /** Returns the internals of a database. */
  static DatabaseInternals of(Database database) {
    return DatabaseAccess.internalsOf(database);
  }

  /**
   * Fails the start of a consumer whose database lacks a migration. Blocks, but ignores a database
   * that is unreachable or has none of raftlog's tables, because a consumer waits for such a
   * database.
   *
   * @throws IllegalStateException if {@code raftlog_failure} or {@code raftlog_gap} cannot be used
   */
  void checkConsumerTables();

  /**
   * Wraps a handler for {@link RaftLog#consumeBatches}.
   *
   * @param log the log that will be consumed
   * @param name the consumer group's name
   * @param options the options with which the log will be consumed
   * @param handler applies the records of a batch that have not been applied yet
   * @return a handler that must receive each batch as the log delivers it, not a copy. It is also
   *     an {@link ExternalStore}: if you wrap it, pass it to {@link HiddenOptions#withStore}
   */
  ConsumeHandler<List<LogRecord>> transactional(
      RaftLog log,
      String name,
      ConsumeOptions options,
      TransactionalHandler<? super List<LogRecord>> handler);
}
