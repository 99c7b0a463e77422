package io.raftlog.internal.shared.writes;

import org.jspecify.annotations.Nullable;

/**
 * Says which of a handler's earlier writes to the same log a write must not overtake: those with an
 * equal order.
 *
 * @param name identifies the producer or the key; null if the key is unknown
 */
public record WriteOrder(Kind kind, @Nullable Object name) {
  /** The order of a write that states its own condition, such as a key's version. */
  public static final WriteOrder NONE = new WriteOrder(Kind.NONE, null);

  /** The order of a write that may be the result of any key, such as a command. */
  public static final WriteOrder UNKNOWN_KEY = ofKey(null);

  /** Who keeps the order. */
  public enum Kind {
    /** A producer keeps the order, and stops when one of its writes fails. */
    PRODUCER,

    /** The log keeps the order of an id's explicit sequence numbers. */
    SEQUENCES,

    /** Concurrent writes are stored in any order, so each must wait for the previous write. */
    KEY,

    /** Like {@link #KEY}, but the log's queue keeps a handler's requests in order. */
    REQUEST,
    /** There is no order to keep. */
    NONE
  }

  /** Returns the order of a producer, or of a queue that feeds one. */
  public static WriteOrder ofProducer(Object producer) {
    return new WriteOrder(Kind.PRODUCER, producer);
  }

  public static WriteOrder ofSequences(Object producerId) {
    return new WriteOrder(Kind.SEQUENCES, producerId);
  }

  public static WriteOrder ofKey(@Nullable Object key) {
    return new WriteOrder(Kind.KEY, key);
  }

  public static WriteOrder ofRequest(@Nullable Object key) {
    return new WriteOrder(Kind.REQUEST, key);
  }

  /** Whether writes with this order stay in order although several are in flight. */
  public boolean isKeptInFlight() {
    return kind == Kind.PRODUCER || kind == Kind.SEQUENCES || kind == Kind.REQUEST;
  }
}
