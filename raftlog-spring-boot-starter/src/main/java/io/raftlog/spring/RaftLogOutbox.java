package io.raftlog.spring;

import io.raftlog.Message;
import io.raftlog.jdbc.Outbox;
import io.raftlog.jdbc.OutboxStatus;
import io.raftlog.spring.internal.observation.Observations;
import io.raftlog.spring.internal.payloads.Payloads;
import io.raftlog.spring.internal.payloads.TypeCollisions;
import io.raftlog.spring.internal.payloads.TypeNames;
import io.raftlog.spring.internal.transactions.CurrentTransaction;
import io.raftlog.spring.internal.transactions.DeferredOutbox;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Appends to a log as part of the current Spring transaction, with JDBC or JPA. A message reaches
 * the log exactly once if the transaction commits, and never otherwise. Thread-safe.
 *
 * <pre>
 * &#64;Transactional
 * public void place(Order order) {
 *   orders.save(order);
 *   outbox.add("orders", order);
 * }
 * </pre>
 *
 * <p>The message is inserted into a table, from which one instance relays it to the log. Adding
 * therefore works while the cluster is unavailable.
 *
 * <p>The transaction must be on the primary {@code DataSource}; JTA is not supported. The relay
 * reads the database to which that {@code DataSource} connects by default, so {@code add} throws if
 * a routing {@code DataSource} sends the transaction to another database. JPA's entity callbacks,
 * such as {@code @PostUpdate}, may call {@code add}, and an entity listener can inject the outbox.
 *
 * <p>A commit wakes a relay on the same instance. A relay on another instance finds the row at its
 * next poll ({@code raftlog.outbox.poll-interval}).
 *
 * <p>At startup, the starter checks the database's metadata for an outbox table in the background,
 * even if the application does not use the outbox. If that table exists, the starter queries it
 * every five seconds, and relays any rows of this application, including rows that a stopped
 * instance has left. If rows with another outbox name are 30 seconds overdue, it logs a warning and
 * names their outbox in the health detail {@code outboxProblem}.
 */
public final class RaftLogOutbox {
  private final DeferredOutbox deferred;
  private final PayloadConverter converter;
  private final Observations observations;
  private final TypeCollisions collisions;

  RaftLogOutbox(
      DeferredOutbox deferred,
      PayloadConverter converter,
      Observations observations,
      TypeCollisions collisions) {
    this.deferred = deferred;
    this.converter = converter;
    this.observations = observations;
    this.collisions = collisions;
  }

  /**
   * Adds a message to the current transaction. Blocks while the row is inserted.
   *
   * @param logId the id of the log
   * @param value the value, which is converted as by {@link RaftLogTemplate#typedMessage}
   * @return the message's id, which the record carries in the header {@value Outbox#ID_HEADER}
   * @throws IllegalStateException if there is no transaction, or if it is read-only or has
   *     completed
   * @throws IllegalArgumentException if the value cannot be converted or is too large, or if this
   *     member has no such log
   * @throws org.springframework.dao.DataAccessException if the row cannot be inserted
   */
  public UUID add(String logId, Object value) {
    return insert(logId, null, value, null);
  }

  /**
   * Adds a message that is relayed at a later time, without delaying other messages; see {@link
   * #add(String, Object)}.
   *
   * @param logId the id of the log
   * @param value the value, which is converted as by {@link RaftLogTemplate#typedMessage}
   * @param due the earliest time at which to relay the message, by the database's clock
   * @return the message's id, which the record carries in the header {@value Outbox#ID_HEADER}
   */
  public UUID add(String logId, Object value, Instant due) {
    return addWithKey(logId, null, value, due);
  }

  /**
   * Adds a message with a key; see {@link #add(String, Object)}.
   *
   * @param logId the id of the log
   * @param key a key as for {@link RaftLogTemplate#appendWithKey(String, Object, Object)}, or null
   * @param value the value, which is converted as by {@link RaftLogTemplate#typedMessage}
   * @return the message's id, which the record carries in the header {@value Outbox#ID_HEADER}
   */
  public UUID addWithKey(String logId, @Nullable Object key, Object value) {
    return insert(logId, key, value, null);
  }

  /**
   * Adds a delayed message with a key; see {@link #add(String, Object, Instant)}.
   *
   * @param logId the id of the log
   * @param key a key as for {@link RaftLogTemplate#appendWithKey(String, Object, Object)}, or null
   * @param value the value, which is converted as by {@link RaftLogTemplate#typedMessage}
   * @param due the earliest time at which to relay the message, by the database's clock
   * @return the message's id, which the record carries in the header {@value Outbox#ID_HEADER}
   */
  public UUID addWithKey(String logId, @Nullable Object key, Object value, Instant due) {
    return insert(logId, key, value, Objects.requireNonNull(due, "due must not be null"));
  }

  private UUID insert(String logId, @Nullable Object key, Object value, @Nullable Instant due) {
    Objects.requireNonNull(logId, "logId must not be null");
    Objects.requireNonNull(value, "value must not be null");
    CurrentTransaction transaction = deferred.transaction();
    transaction.checkWritable();
    Message typed =
        value instanceof Message message
            ? message
            : TypeNames.withTypeOf(value, Message.of(Payloads.write(value, converter)));
    Message keyed = key == null ? typed : typed.withKey(Payloads.writeKey(key));
    Outbox outbox = deferred.relays().outbox(logId);
    collisions.checkValue(logId, value);
    return observations.add(logId, keyed, traced -> transaction.add(outbox, traced, due));
  }

  /**
   * {@return the backlog and the relay's state, by log id} Waits at most a second per log for the
   * database.
   */
  public Map<String, OutboxStatus> statuses() {
    return deferred.relays().statuses();
  }
}
