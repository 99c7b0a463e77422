package io.raftlog.internal.replica;

import io.raftlog.internal.replica.append.AppendFailures;
import io.raftlog.internal.replica.log.BackgroundRead;
import io.raftlog.internal.replica.log.CorruptEntries;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.replica.port.FailedRead;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Remembers, for the status, the entries that a scan or an export could not read for a reason other
 * than corruption, such as {@code EIO}. Such an error may be transient, so the entries are read
 * again periodically. Owned by the loop thread.
 */
final class ReadErrors {
  /** The time between a failed read and the next attempt, in election timeouts. */
  private static final int RETRY_TIMEOUTS = 10;

  private final ReplicaParts parts;
  private final BackgroundRead reads;
  private final CorruptEntries entries = new CorruptEntries();
  private long failedNanos;

  ReadErrors(ReplicaParts parts, Executor disk) {
    this.parts = parts;
    this.reads = new BackgroundRead(parts, disk, true);
  }

  void add(FailedRead read, long nowNanos) {
    failedNanos = nowNanos;
    entries.add(
        read.index(),
        "entry %s cannot be read on node %s (%s). Check that node's disk, and replace it if the error persists"
            .formatted(
                read.index(), parts.core().config().self(), AppendFailures.reason(read.cause())));
  }

  void remove(long index) {
    entries.remove(index, index);
  }

  void work(long nowNanos) {
    if (isEmpty()) {
      return;
    }
    entries.remove(0, parts.core().baseIndex());
    entries.remove(parts.core().commitIndex() + 1, Long.MAX_VALUE);
    if (!isEmpty()
        && nowNanos - failedNanos
            >= RETRY_TIMEOUTS * parts.core().config().electionTimeoutNanos()) {
      long index = entries.firstAfter(0);
      // A failure reaches add() like that of any other read.
      reads.tryRead(index, read -> entries.remove(index, index + read.size() - 1), cause -> {});
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** See {@link CorruptEntries#summary}. Any thread may call this. */
  Optional<String> summary() {
    return entries.summary();
  }
}
