package io.raftlog.internal.shared;

import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.SequenceReusedException;
import java.util.concurrent.CompletableFuture;

/**
 * Appends for a caller that compares a rejected message with the stored record, and may find that
 * the message is a retry. Every log of a node implements it. Thread-safe.
 */
public interface ComparedAppends {
  /**
   * Like {@link RaftLog#append(String, long, Message)}, but does not report a {@link
   * SequenceReusedException} to the log's observers.
   */
  CompletableFuture<AppendResult> appendToCompare(
      String producerId, long sequence, Message message);

  /** Reports to the log's observers that a rejected message was not a retry. */
  void reportReuse(SequenceReusedException cause);
}
