package io.raftlog.internal.replica.trim;

import io.raftlog.BackpressureException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.support.Completions;
import io.raftlog.spi.StorageException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the erasures that wait until this replica's storage has durably removed trimmed entries.
 * Owned by the loop thread; any thread may call {@link #await}.
 */
public final class DeletionWaits {
  /** The maximum number of waiting calls. */
  static final int MAX_WAITS = 1_000;

  private static final class Wait {
    final long offset;
    final long deadlineNanos;
    final CompletableFuture<Long> future = new CompletableFuture<>();

    /** Whether the loop has examined this wait before. */
    boolean isSeen;

    /** The entries are removed when the journal's write with this id is durable; -1 if unknown. */
    long writeId = -1;

    Wait(long offset, long deadlineNanos) {
      this.offset = offset;
      this.deadlineNanos = deadlineNanos;
    }
  }

  private final ReplicaParts parts;
  private final Completions completions;
  private final Queue<Wait> waits = new LinkedBlockingQueue<>(MAX_WAITS);
  private volatile @Nullable RaftLogException closed;

  DeletionWaits(ReplicaParts parts, Completions completions) {
    this.parts = parts;
    this.completions = completions;
  }

  /**
   * Waits, for at most the append timeout, until the records before {@code offset} are removed. The
   * future completes with the offset of the first stored record. The replica must have caught up,
   * or it may not know of the trim.
   */
  public CompletableFuture<Long> await(long offset, long nowNanos) {
    Wait wait = new Wait(offset, nowNanos + parts.config().appendTimeoutNanos());
    if (!waits.offer(wait)) {
      return CompletableFuture.failedFuture(
          new BackpressureException(
              message(wait, "%s erasures are already waiting; retry later".formatted(MAX_WAITS))));
    }
    RaftLogException cause = closed;
    if (cause != null && waits.remove(wait)) {
      return CompletableFuture.failedFuture(cause);
    }
    parts.loop().wakeUp();
    return wait.future;
  }

  boolean isEmpty() {
    return waits.isEmpty();
  }

  /** Whether a call needs only the deletion of the stored records before {@code offset}. */
  boolean isAnyServedBy(long offset) {
    return waits.stream().anyMatch(wait -> wait.offset > deletedOffset() && wait.offset <= offset);
  }

  /** Whether a call needs the deletion of the record at {@code offset}. */
  boolean isAnyBeyond(long offset) {
    return waits.stream().anyMatch(wait -> wait.offset > offset);
  }

  private long deletedOffset() {
    return parts.applier().marks().base().endOffset();
  }

  /**
   * Ends the waits whose outcome is known. Must not be called while a checkpoint is being encoded,
   * because the base is then ahead of the journal's writes.
   *
   * @param holder says what keeps trimmed entries from being deleted, and what to do; may supply
   *     null
   */
  void work(StartPlace start, Supplier<@Nullable String> holder, long nowNanos) {
    waits.removeIf(wait -> tryEnd(wait, start, holder, nowNanos));
  }

  private boolean tryEnd(
      Wait wait, StartPlace start, Supplier<@Nullable String> holder, long nowNanos) {
    if (wait.writeId < 0 && wait.offset <= deletedOffset()) {
      wait.writeId = parts.journal().lastWriteId();
    }
    if (wait.writeId >= 0 && parts.journal().isDurable(wait.writeId)) {
      completions.complete(wait.future, deletedOffset());
      return true;
    }
    if (!wait.isSeen) {
      wait.isSeen = true;
      start.retryIfFailed();
    }
    RuntimeException failure = wait.writeId < 0 ? obstacle(wait, start) : null;
    if (failure == null && nowNanos - wait.deadlineNanos >= 0) {
      failure = timeout(wait, wait.writeId < 0 ? holder.get() : null);
    }
    if (failure != null) {
      completions.fail(wait.future, failure);
    }
    return failure != null;
  }

  /** Returns why waiting longer cannot help, or null if it can. */
  private @Nullable RuntimeException obstacle(Wait wait, StartPlace start) {
    long startOffset = parts.applier().tables().trim().startOffset();
    if (wait.offset > startOffset) {
      return new IllegalStateException(
          message(
              wait,
              "the records from offset %s on are not trimmed; trim the log first"
                  .formatted(startOffset)));
    }
    if (!start.isSettled() || wait.offset <= start.mark().endOffset()) {
      return null;
    }
    Throwable cause = start.failure();
    if (cause != null) {
      String why = message(wait, "the entry at offset %s is unreadable".formatted(startOffset));
      return LogEntry.isCorruption(cause)
          ? StorageException.corrupted(why, cause)
          : new StorageException(why + "; check this node's disk", cause);
    }
    return new IllegalStateException(
        message(
            wait,
            "the records from offset %s on share an entry with retained records; trim before offset %s, and retry. To delete nothing more, erase before offset %s instead, which leaves that entry on disk"
                .formatted(
                    start.mark().endOffset(), start.entryEndOffset(), start.mark().endOffset())));
  }

  private RaftLogException timeout(Wait wait, @Nullable String holder) {
    return new BackpressureException(
        message(
            wait,
            holder != null
                ? holder
                : "the storage has not removed them in time; check this node's disk, and retry"));
  }

  private String message(Wait wait, String why) {
    return "cannot erase the records of log %s before offset %s: %s"
        .formatted(parts.config().logId(), wait.offset, why);
  }

  /** Rejects all calls from now on, and fails those that wait. */
  void close(RaftLogException cause) {
    closed = cause;
    for (Wait wait = waits.poll(); wait != null; wait = waits.poll()) {
      completions.fail(wait.future, cause);
    }
  }
}
