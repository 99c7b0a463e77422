package io.raftlog.internal.replica.read;

import io.raftlog.internal.replica.log.LogEntry;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Overlaps the disk waits of a read that needs entries from all over the log, such as a key's
 * history. Any thread may call this class.
 *
 * <p>An entry is <i>slow</i> if reading it takes longer than handing a task to another thread. From
 * the second slow entry in a row, each slow entry adds a thread that fetches later entries. Both
 * times are measured, so reads from the page cache rarely add a thread. A read never waits for a
 * prefetch: it reads a missing entry itself.
 *
 * <p>Direct writes bypass the page cache, so the first read of each event waits for the disk. More
 * reader threads would overlap these waits too, but they would also serve sequential readers, which
 * would then take more heap and more of the disk's queue.
 *
 * <p>A log whose {@code maxBatchBytes} exceeds the default is not prefetched, because each thread
 * holds a whole entry in the heap.
 */
final class Prefetcher {
  private final Executor threads;
  private final LongSupplier clockNanos;
  private final LongUnaryOperator indexOf;
  private final LongFunction<LogEntry> readEntry;

  /**
   * How long the last prefetch task took to start, or a later read if that started faster. A read
   * only lowers this estimate, because it may have been queued. Lost updates are harmless.
   */
  private volatile long handoffNanos = Long.MAX_VALUE;

  /**
   * Creates the prefetcher of one log.
   *
   * @param threads starts a task immediately, or rejects it
   * @param indexOf returns the index of the entry that holds an offset
   * @param readEntry returns the entry that holds an offset, without decompressing it
   */
  Prefetcher(
      Executor threads,
      LongSupplier clockNanos,
      LongUnaryOperator indexOf,
      LongFunction<LogEntry> readEntry) {
    this.threads = threads;
    this.clockNanos = clockNanos;
    this.indexOf = indexOf;
    this.readEntry = readEntry;
  }

  /**
   * Returns a task that runs a read. The caller must hand the task to a reader thread immediately.
   *
   * @param read requests the entries of some or all of {@code offsets}, in the array's order
   */
  <T> Supplier<T> task(long[] offsets, Function<LongFunction<LogEntry>, T> read) {
    long submitted = clockNanos.getAsLong();
    return () -> {
      handoffNanos = Math.min(handoffNanos, clockNanos.getAsLong() - submitted);
      Entries entries = new Entries(offsets);
      try {
        return read.apply(entries::holding);
      } finally {
        entries.stopPrefetching();
      }
    };
  }

  /** The entries of one read. */
  private final class Entries {
    private final long[] offsets;
    private final AtomicReferenceArray<@Nullable LogEntry> fetched;
    private final AtomicLong fetchedBytes = new AtomicLong();

    /** The first position in {@code offsets} that no thread has begun to read. */
    private final AtomicInteger unclaimed = new AtomicInteger();

    /** The read's position in {@code offsets}. Owned by the reader thread. */
    private int position;

    /**
     * How long the reader thread took for its last entry. One slow entry may only mean that the
     * thread was descheduled.
     */
    private long lastReadNanos;

    private boolean isDiskSlow;

    Entries(long[] offsets) {
      this.offsets = offsets;
      this.fetched = new AtomicReferenceArray<>(offsets.length);
    }

    LogEntry holding(long offset) {
      while (offsets[position] != offset) {
        position++;
      }
      LogEntry entry = fetched.getAndSet(position, null);
      if (entry != null) {
        return entry;
      }
      claimThrough(position);
      long began = clockNanos.getAsLong();
      entry = readEntry.apply(offset);
      long now = clockNanos.getAsLong();
      if (now - began > handoffNanos && (isDiskSlow || lastReadNanos > handoffNanos)) {
        isDiskSlow = true;
        // Leave the next entry to this thread, which can start on it sooner.
        claimThrough(positionAfter(entry, position));
        maybeAddThread(now);
      }
      lastReadNanos = now - began;
      return entry;
    }

    private void maybeAddThread(long nowNanos) {
      try {
        if (unclaimed.get() < offsets.length) {
          threads.execute(() -> prefetch(nowNanos));
        }
      } catch (RejectedExecutionException e) {
        // All prefetch threads are busy, so the read continues with the threads that it has.
      }
    }

    private void prefetch(long submittedNanos) {
      handoffNanos = clockNanos.getAsLong() - submittedNanos;
      try {
        for (int at; (at = unclaimed.getAndIncrement()) < offsets.length; ) {
          if (indexOf.applyAsLong(offsets[at - 1]) == indexOf.applyAsLong(offsets[at])) {
            continue; // The thread with the entry's first offset reads the entry.
          }
          LogEntry entry = readEntry.apply(offsets[at]);
          if (fetchedBytes.addAndGet(entry.uncompressedLength()) > RecordScan.MAX_BYTES) {
            break;
          }
          fetched.set(at, entry);
        }
      } catch (RuntimeException | OutOfMemoryError e) {
        // If the read needs this entry, it retries, and then repairs or reports the failure.
      }
      stopPrefetching();
    }

    private int positionAfter(LogEntry entry, int from) {
      int at = from;
      while (at < offsets.length && entry.holds(offsets[at])) {
        at++;
      }
      return at;
    }

    private void claimThrough(int last) {
      unclaimed.accumulateAndGet(last + 1, Math::max);
    }

    void stopPrefetching() {
      unclaimed.set(offsets.length);
    }
  }
}
