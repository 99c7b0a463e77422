package io.raftlog.internal.shared;

import io.raftlog.LogRecord;
import java.time.Instant;
import java.util.Optional;

/** What one consumer group has stored about the records beyond its committed offsets. Immutable. */
public interface KeyStates {
  /**
   * A waiting key.
   *
   * @param offset the key's oldest unhandled record
   * @param nextAttempt when the key is retried; empty if its wait is short, or was ended early
   */
  record Wait(long offset, Optional<Instant> nextAttempt) {}

  /** Whether the group has handled a record, even if its slice's committed offset is lower. */
  boolean hasHandled(LogRecord record);

  /** Returns the wait of an unhandled record's key, or empty if the key does not wait. */
  Optional<Wait> waitOf(LogRecord record);
}
