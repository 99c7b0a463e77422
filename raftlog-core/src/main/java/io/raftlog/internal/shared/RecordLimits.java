package io.raftlog.internal.shared;

import io.raftlog.Message;

/** Tests a record's size without appending it. Every log of a node implements it. Thread-safe. */
public interface RecordLimits {
  /** Whether a message, with its key and headers, is within the log's {@code maxPayloadBytes}. */
  boolean fits(Message message);
}
