package io.raftlog.jdbc;

import io.raftlog.Message;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;

/**
 * A transactional outbox: a message reaches the log exactly once if its database transaction
 * commits, and never otherwise. Created by {@link Database#outbox}. Thread-safe.
 *
 * <p>The messages of a transaction keep their order, and each message follows all messages whose
 * transactions had committed before it was added. Messages of concurrent transactions may
 * interleave.
 */
public interface Outbox extends AutoCloseable {
  /** The header in which each relayed record carries the id that {@code add} returned, as text. */
  String ID_HEADER = "raftlog-outbox-id";

  /**
   * Adds a message to the connection's transaction. Does not access the log, so it also works while
   * the log is unavailable or after {@link #close}.
   *
   * <p>The row is inserted into the schema from which the relay (the task that copies the rows to
   * the log) reads, whatever the connection's current schema is. If PostgreSQL's {@code
   * synchronous_commit} is off, it is set to {@code local} for this transaction.
   *
   * <p>The call checks that the connection belongs to this outbox's database. After the database
   * server has restarted, that check briefly reads {@code raftlog_mark}, so the call may then fail
   * for a role that cannot read this table.
   *
   * @param connection a connection to this outbox's database, with auto-commit off
   * @param message the message; an {@link #ID_HEADER} in it is replaced
   * @return the message's id
   * @throws SQLException if the row cannot be inserted
   * @throws IllegalStateException if the connection is in auto-commit mode, or belongs to another
   *     database
   * @throws IllegalArgumentException if the message exceeds {@link OutboxOptions#maxMessageBytes},
   *     or has too many headers to add the id
   */
  UUID add(Connection connection, Message message) throws SQLException;

  /**
   * Adds a delayed message; otherwise like {@link #add(Connection, Message)}. Delayed messages are
   * relayed in the order of their due times, and do not hold up other messages.
   *
   * <p>A message that has become due is relayed after any waiting messages without a due time.
   *
   * @param connection a connection to this outbox's database, with auto-commit off
   * @param message the message
   * @param due the earliest time at which to relay it, by the database's clock; before the year
   *     10000
   * @return the message's id
   * @throws SQLException if the row cannot be inserted
   */
  UUID add(Connection connection, Message message, Instant due) throws SQLException;

  /**
   * Makes this instance's relay look for rows now. Call it after a commit to avoid waiting for the
   * next poll. Does not block, and has no effect on a relay on another instance.
   */
  void wake();

  /**
   * Returns the relay's state and the backlog. Waits at most a second for the database, and reports
   * a failure as {@link OutboxStatus#problem} with the last known backlog. If counting the rows is
   * slow, the result is cached for up to ten seconds, so frequent calls are cheap even with a large
   * backlog.
   *
   * @return a snapshot
   */
  OutboxStatus status();

  /**
   * Stops relaying on this instance, and waits up to five seconds for the current batch. The
   * remaining rows are relayed by another instance, or after a restart.
   */
  @Override
  void close();
}
