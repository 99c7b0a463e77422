package io.raftlog.internal.shared;

import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import java.util.concurrent.CompletableFuture;

/** Reads for a caller that must report its progress before a deadline. Thread-safe. */
public interface PartialReads {
  /** Returns this view of a node's or client's log. */
  static PartialReads of(RaftLog log) {
    return (PartialReads) log;
  }

  /**
   * Like {@link RaftLog#read(long, ReadOptions)}, but a read of one key scans only a few megabytes.
   * Its result may therefore be empty before the end of the log.
   */
  CompletableFuture<ReadResult> readPartially(long offset, ReadOptions options);
}
