package io.raftlog.internal.subscription;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.memory.ReadLease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where a publisher's records come from. Any thread may call the methods, and none of them blocks.
 */
public interface RecordSource {
  /**
   * Finds where a subscription begins. Called once when a subscriber subscribes, and again after a
   * temporary failure.
   */
  CompletableFuture<Long> firstOffset();

  /** The offset after the last record that this node knows to be committed. */
  long endOffset();

  /**
   * Reads; see {@link io.raftlog.RaftLog#read(long, ReadOptions)}. Cancelling the future ends the
   * wait.
   *
   * @param lease released when the records are delivered, or no longer wanted
   */
  CompletableFuture<ReadResult> read(long offset, ReadOptions options, ReadLease lease);

  /**
   * Returns the records of a read that subscribers receive. By default, that excludes the copies of
   * dead letters that were replayed for a consumer group.
   *
   * @param offset where the read began
   */
  default List<LogRecord> select(long offset, ReadResult result) {
    return withoutCopiesForOthers(result.records(), "");
  }

  /** Omits the copies that were replayed for any consumer group other than the given group. */
  static List<LogRecord> withoutCopiesForOthers(List<LogRecord> records, String group) {
    Predicate<LogRecord> isSkipped = record -> DeadLetter.isReplayForOtherGroup(record, group);
    return records.stream().anyMatch(isSkipped)
        ? records.stream().filter(isSkipped.negate()).toList()
        : records;
  }

  /**
   * Returns why delivery must stop, even for records that have already been read. Called before
   * each record.
   *
   * @return null if delivery may continue
   */
  default @Nullable RaftLogException stopCause() {
    return null;
  }

  /** Whether each read costs a round trip to a member. */
  default boolean isRemote() {
    return false;
  }

  /**
   * Whether the subscriber starts at the earliest retained record. A trim before its first record
   * then moves the start, and is not reported as a gap.
   */
  default boolean beginsAtEarliest() {
    return false;
  }
}
