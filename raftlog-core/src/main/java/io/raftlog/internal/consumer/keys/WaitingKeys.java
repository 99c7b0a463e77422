package io.raftlog.internal.consumer.keys;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.GroupSeeks;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Slicing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one slice that wait or are catching up, while the slice runs ahead. It holds offsets
 * and no records. Thread-safe, because a claim and a dead letter commit from their callbacks.
 *
 * <p>The slice keeps its one cursor. At the <i>front</i>, which is the offset {@link #ahead}, the
 * slice skips the records of waiting keys. When a key is due, the cursor goes back, and a
 * <i>pass</i> delivers the records of all due keys in log order. {@code KeyTurns} moves the cursor.
 *
 * <p>Records are {@linkplain #select(List) selected} when they are read. The slice must therefore
 * select its buffered records again whenever a key begins to wait, and discard them whenever a key
 * joins or leaves a pass.
 */
public final class WaitingKeys {
  /** The result of {@link #firstDue} if no key is due. */
  public static final long NONE_DUE = -1;

  /** What the status shows: the oldest waiting record, and the number of keys. */
  private record Summary(KeySchedule.Oldest oldest, int keys, @Nullable String limit) {}

  private final ConsumeCall call;
  private final int slice;
  private final ReentrantLock lock = new ReentrantLock();
  private final KeySchedule keys = new KeySchedule();
  private final KeyLimit limit;

  /**
   * All records before this offset are handled, except those of the keys. It is 0 while no key
   * waits, so that such a slice takes no lock.
   */
  private volatile long ahead;

  /** The limit that the keys have reached, or null. */
  private volatile @Nullable String reachedLimit;

  /** The reason of the last wait, which the next key shares if its reason is equal. */
  private String lastReason = "";

  private long sequence;
  private long lastSeek;
  private @Nullable Summary summary;
  private @Nullable ConsumerProblem problem;

  public WaitingKeys(ConsumeCall call, SubscriptionId slice) {
    this.call = call;
    this.slice = slice.sliceIndex();
    this.limit = new KeyLimit(call, slice);
  }

  public static long hashOf(LogRecord record) {
    return Slicing.hashOf(record.key(), record.offset());
  }

  /** Whether a key waits, or the cursor has yet to return to the front after the last pass. */
  public boolean isActive() {
    return ahead > 0;
  }

  public long ahead() {
    return ahead;
  }

  /** Whether no further key may wait, so that the slice takes no records at the front. */
  public boolean isFull() {
    return reachedLimit != null;
  }

  /** Must be called when the consumer releases the slice. */
  public void close() {
    run(limit::close);
  }

  /**
   * Replaces the keys with those that a claim has found.
   *
   * @param resume the offset at which the slice begins
   */
  public void load(@Nullable KeyProgress stored, long resume) {
    run(
        () -> {
          keys.clear();
          ahead = stored == null ? 0 : stored.ahead();
          if (stored != null) {
            sequence = Math.max(sequence, stored.sequence());
            lastSeek = stored.lastSeek();
            stored.keys().forEach(each -> load(each, resume));
          }
          reachedLimit = limit.update(keys.size());
        });
  }

  private void load(KeyProgress.Key stored, long resume) {
    long nanos = MILLISECONDS.toNanos(stored.dueMillis() - call.ports().wallMillis());
    long dueNanos = call.nowNanos() + Math.max(0, Math.min(nanos, Timings.MAX_RETRY_LATER_NANOS));
    // The previous owner was in a pass, and may have left attempts or a dead letter at this record.
    keys.load(stored, dueNanos, stored.first() == resume && nanos <= 0);
  }

  /** Returns the records of a read that must be delivered now, and notes the records that wait. */
  public List<LogRecord> select(List<LogRecord> records) {
    return isActive() ? get(() -> selectLocked(records)) : records;
  }

  private List<LogRecord> selectLocked(List<LogRecord> records) {
    List<LogRecord> selected = new ArrayList<>();
    for (LogRecord record : records) {
      if (keys.select(record, ahead)) {
        selected.add(record);
      }
    }
    return selected;
  }

  /** Repeats the selection for a record whose key has just begun to wait. */
  public boolean select(LogRecord record) {
    return get(() -> keys.select(record, ahead));
  }

  /**
   * Makes a record and the later records of its key wait. Returns whether the change deserves a
   * commit, which a short wait of the same record does not.
   *
   * @param seek the index of the log's last seek before the handler was called
   */
  public boolean park(LogRecord record, long nanos, String reason, long seek) {
    return get(
        () -> {
          advance(record.offset());
          boolean isNew = !keys.contains(hashOf(record));
          boolean isLong = nanos > Timings.STORED_WAIT_NANOS;
          lastSeek = keys.size() == 0 ? seek : lastSeek;
          String shown = reason.substring(0, Math.min(reason.length(), ConsumerProblem.MAX_CHARS));
          lastReason = shown.equals(lastReason) ? lastReason : shown;
          // Add 2 ms so that the wait never ends early, because both terms are rounded down.
          long dueMillis = isLong ? call.ports().wallMillis() + NANOSECONDS.toMillis(nanos) + 2 : 0;
          keys.park(record, call.nowNanos() + nanos, dueMillis, lastReason);
          advance(record.offset() + 1);
          return isNew || isLong;
        });
  }

  /**
   * Returns the keys that a read at an offset must find. Returns an empty list if it must find all
   * records of the slice: at the front, and if the keys of the pass are unknown or too many.
   */
  public List<ByteBuffer> neededAt(long offset) {
    return offset >= ahead ? List.of() : get(keys::keysOfPass);
  }

  private void advance(long position) {
    ahead = Math.max(ahead, position);
    keys.advance(position, ahead);
    reachedLimit = limit.update(keys.size());
  }

  /** Gives up the waiting records before an offset, because the consumer skips trimmed records. */
  public void skipTo(long offset) {
    if (isActive()) {
      run(
          () -> {
            keys.skipTo(offset, ahead);
            advance(offset);
          });
    }
  }

  /**
   * Follows an idle slice's position, and makes all keys due after a seek, pause or resume of its
   * group. Returns whether any key is left.
   */
  public boolean update(long position) {
    GroupSeeks seeks = call.log().positions().seeks();
    return get(
        () -> {
          advance(position);
          if (seeks.hasChanged(call.group(), lastSeek)) {
            keys.endWaits();
          }
          lastSeek = Math.max(lastSeek, seeks.last());
          return keys.size() > 0;
        });
  }

  /** Stops following the slice. No key may be left, and the cursor must be at the front. */
  public void deactivate() {
    ahead = 0;
  }

  /** Returns the lowest offset of a due key that is at least {@code from}, or {@link #NONE_DUE}. */
  public long firstDue(long from, long nowNanos) {
    long first = get(() -> keys.firstDue(from, nowNanos));
    return first == Long.MAX_VALUE ? NONE_DUE : first;
  }

  /** Returns the time until the next key is due, which is 0 if a key is due now. */
  public long nanosUntilDue(long nowNanos) {
    return get(
        () -> keys.size() == 0 ? Timings.MAX_RETRY_LATER_NANOS : keys.nanosUntilDue(nowNanos));
  }

  /** Adds the due keys that a pass at an offset can reach. Returns whether it has added any. */
  public boolean joinPass(long offset, long nowNanos) {
    return get(() -> keys.joinPass(offset, nowNanos));
  }

  /** Takes all keys out of the pass. They stay due. */
  public void endPass() {
    run(keys::endPass);
  }

  /** Records that all selected records before a position are handled. */
  public void advanceTo(long position) {
    if (isActive()) {
      run(() -> advance(position));
    }
  }

  /**
   * Returns what a commit at a position must carry, or null if no key would be left. Each result
   * has a higher sequence than the last. The keys do not change, because a caller may still have
   * the position from before a {@link #load}.
   */
  public @Nullable KeyProgress progressAt(long position) {
    if (!isActive()) {
      return null;
    }
    KeyProgress progress =
        get(
            () ->
                new KeyProgress(
                    ++sequence,
                    Math.max(ahead, position),
                    position,
                    lastSeek,
                    keys.storedAt(position)));
    KeyProgress unfinished = progress.from(0);
    return unfinished.keys().isEmpty() ? null : unfinished;
  }

  /** Describes the oldest waiting record for the status, or returns null if no key waits. */
  public @Nullable ConsumerProblem problem() {
    if (!isActive()) {
      return null;
    }
    lock.lock();
    try {
      KeySchedule.Oldest oldest = keys.oldest();
      if (oldest == null) {
        return null;
      }
      // Every step of the consumer asks, so format the text only when it changes.
      Summary current = new Summary(oldest, keys.size(), reachedLimit);
      if (!current.equals(summary)) {
        summary = current;
        problem =
            ConsumerProblem.waitingKeys(
                oldest.offset(), oldest.reason(), slice, current.keys, current.limit);
      }
      return problem;
    } finally {
      lock.unlock();
    }
  }

  private void run(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T get(Supplier<T> query) {
    lock.lock();
    try {
      return query.get();
    } finally {
      lock.unlock();
    }
  }
}
