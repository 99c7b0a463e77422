package io.raftlog.internal.consumer.delivery;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.GroupSeeks;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.Slicing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one slice that wait or are catching up, while the slice runs ahead. It holds offsets
 * and no records. Thread-safe, because a claim and a dead letter commit from their callbacks.
 *
 * <p>The slice keeps its one cursor. At the <i>front</i>, which is the offset {@link #ahead}, the
 * slice skips the records of waiting keys. When a key is due, the cursor goes back, and a
 * <i>pass</i> delivers the records of all due keys in log order. {@link KeyTurns} moves the cursor.
 *
 * <p>Records are {@linkplain #select selected} when they are read. The slice must therefore discard
 * its buffered records whenever a key begins to wait, or joins or leaves a pass.
 */
final class WaitingKeys {
  /** The result of {@link #firstDue} if no key is due. */
  static final long NONE_DUE = -1;

  /** Longer keys are not kept in memory, so a pass scans the log for them. */
  private static final int MAX_KEY_BYTES = 128;

  /** A key whose records from {@code first} to {@code last}, inclusive, are not handled. */
  private static final class Key {
    final long hash;
    long first;
    long last;
    long dueNanos;

    /** The stored due time. It is 0 for a short wait, or each retry would need a commit. */
    long dueMillis;

    boolean isInPass;

    /**
     * The key's bytes, if all its waiting records are known to have them. Different keys can share
     * a hash, so this is known only to an owner that has seen each of those records.
     */
    @Nullable ByteBuffer bytes;

    String reason = "the previous owner's handler has requested a wait";

    Key(long hash) {
      this.hash = hash;
    }

    void endWait(long nowNanos) {
      dueNanos = nowNanos;
      dueMillis = 0;
    }

    long firstAt(long position) {
      return isInPass ? Math.max(first, position) : first;
    }

    KeyProgress.Key storedAt(long position) {
      return new KeyProgress.Key(hash, firstAt(position), last, dueMillis);
    }

    boolean isDueFrom(long offset, long nowNanos) {
      return first >= offset && (isInPass || nowNanos - dueNanos >= 0);
    }
  }

  /** What the status shows: the oldest waiting record, and the number of keys. */
  private record Summary(long offset, String reason, int keys) {}

  private final ConsumeCall call;
  private final int slice;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Long, Key> keys = new LinkedHashMap<>();

  /**
   * All records before this offset are handled, except those of the keys. It is 0 while no key
   * waits, so that such a slice takes no lock.
   */
  private volatile long ahead;

  private volatile boolean isFull;
  private long sequence;
  private long lastSeek;
  private @Nullable Summary summary;
  private @Nullable ConsumerProblem problem;

  WaitingKeys(ConsumeCall call, int slice) {
    this.call = call;
    this.slice = slice;
  }

  static long hashOf(LogRecord record) {
    return Slicing.hashOf(record.key(), record.offset());
  }

  /** Whether a key waits, or the cursor has yet to return to the front after the last pass. */
  boolean isActive() {
    return ahead > 0;
  }

  long ahead() {
    return ahead;
  }

  /** Whether the slice has the maximum number of keys, and so takes no records at the front. */
  boolean isFull() {
    return isFull;
  }

  /**
   * Replaces the keys with those that a claim has found.
   *
   * @param resume the offset at which the slice begins
   */
  void load(@Nullable KeyProgress stored, long resume) {
    run(
        () -> {
          keys.clear();
          ahead = stored == null ? 0 : stored.ahead();
          if (stored != null) {
            sequence = Math.max(sequence, stored.sequence());
            lastSeek = stored.lastSeek();
            stored.keys().forEach(each -> keys.put(each.hash(), load(each, resume)));
          }
          isFull = keys.size() >= KeyProgress.MAX_KEYS;
        });
  }

  private Key load(KeyProgress.Key stored, long resume) {
    long nanos = MILLISECONDS.toNanos(stored.dueMillis() - call.ports().wallMillis());
    Key key = new Key(stored.hash());
    key.first = stored.first();
    key.last = stored.last();
    key.dueMillis = stored.dueMillis();
    key.dueNanos = call.nowNanos() + Math.max(0, Math.min(nanos, Timings.MAX_RETRY_LATER_NANOS));
    // The previous owner was in a pass, and may have left attempts or a dead letter at this record.
    key.isInPass = key.first == resume && nanos <= 0;
    return key;
  }

  /** Returns the records of a read that must be delivered now, and notes the records that wait. */
  List<LogRecord> select(List<LogRecord> records) {
    return isActive() ? get(() -> selectLocked(records)) : records;
  }

  private List<LogRecord> selectLocked(List<LogRecord> records) {
    List<LogRecord> selected = new ArrayList<>();
    for (LogRecord record : records) {
      Key key = keys.get(hashOf(record));
      if (key != null) {
        key.last = Math.max(key.last, record.offset());
        key.bytes = Objects.equals(key.bytes, record.key()) ? key.bytes : null;
      }
      if (key == null ? record.offset() >= ahead : key.isInPass && record.offset() >= key.first) {
        selected.add(record);
      }
    }
    return selected;
  }

  /**
   * Makes a record and the later records of its key wait. Returns whether the change deserves a
   * commit, which a short wait of the same record does not.
   *
   * @param seek the index of the log's last seek before the handler was called
   */
  boolean park(LogRecord record, long nanos, String reason, long seek) {
    return get(
        () -> {
          advance(record.offset());
          boolean isNew = !keys.containsKey(hashOf(record));
          boolean isLong = nanos > Timings.STORED_WAIT_NANOS;
          lastSeek = keys.isEmpty() ? seek : lastSeek;
          Key key = keys.computeIfAbsent(hashOf(record), Key::new);
          key.bytes = isNew ? copyKey(record) : key.bytes;
          key.first = record.offset();
          key.last = Math.max(key.last, record.offset());
          key.dueNanos = call.nowNanos() + nanos;
          // Add 2 ms so that the wait never ends early, because both terms are rounded down.
          key.dueMillis = isLong ? call.ports().wallMillis() + NANOSECONDS.toMillis(nanos) + 2 : 0;
          key.reason = reason;
          key.isInPass = false;
          advance(record.offset() + 1);
          return isNew || isLong;
        });
  }

  private static @Nullable ByteBuffer copyKey(LogRecord record) {
    ByteBuffer key = record.key();
    return key == null || key.remaining() > MAX_KEY_BYTES
        ? null
        : ByteBuffer.allocate(key.remaining()).put(key).flip();
  }

  /**
   * Returns the keys that a read at an offset must find. Returns an empty list if it must find all
   * records of the slice: at the front, and if the keys of the pass are unknown or too many.
   */
  List<ByteBuffer> neededAt(long offset) {
    return offset >= ahead ? List.of() : get(this::keysOfPass);
  }

  private List<ByteBuffer> keysOfPass() {
    List<ByteBuffer> found = new ArrayList<>();
    for (Key key : keys.values()) {
      if (key.isInPass) {
        if (key.bytes == null || found.size() == SliceFilter.MAX_KEYS) {
          return List.of();
        }
        found.add(key.bytes);
      }
    }
    return found;
  }

  private void advance(long position) {
    ahead = Math.max(ahead, position);
    for (Key key : keys.values()) {
      key.first = key.firstAt(position);
    }
    keys.values().removeIf(key -> key.first > key.last || key.first >= ahead);
    isFull = keys.size() >= KeyProgress.MAX_KEYS;
  }

  /** Gives up the waiting records before an offset, because the consumer skips trimmed records. */
  void skipTo(long offset) {
    if (isActive()) {
      run(
          () -> {
            keys.values().forEach(key -> key.first = Math.max(key.first, offset));
            advance(offset);
          });
    }
  }

  /**
   * Follows an idle slice's position, and makes all keys due after a seek, pause or resume of its
   * group. Returns whether any key is left.
   */
  boolean update(long position, long nowNanos) {
    GroupSeeks seeks = call.log().positions().seeks();
    return get(
        () -> {
          advance(position);
          if (seeks.hasChanged(call.group(), lastSeek)) {
            keys.values().forEach(key -> key.endWait(nowNanos));
          }
          lastSeek = Math.max(lastSeek, seeks.last());
          return !keys.isEmpty();
        });
  }

  /** Stops following the slice. No key may be left, and the cursor must be at the front. */
  void deactivate() {
    ahead = 0;
  }

  /** Returns the lowest offset of a due key that is at least {@code from}, or {@link #NONE_DUE}. */
  long firstDue(long from, long nowNanos) {
    return get(
        () ->
            keys.values().stream()
                .filter(key -> key.isDueFrom(from, nowNanos))
                .mapToLong(key -> key.first)
                .min()
                .orElse(NONE_DUE));
  }

  /** Returns the time until the next key is due, which is 0 if a key is due now. */
  long nanosUntilDue(long nowNanos) {
    return get(
        () ->
            keys.values().stream()
                .mapToLong(key -> Math.max(0, key.dueNanos - nowNanos))
                .min()
                .orElse(Timings.MAX_RETRY_LATER_NANOS));
  }

  /** Adds the due keys that a pass at an offset can reach. Returns whether it has added any. */
  boolean joinPass(long offset, long nowNanos) {
    return get(
        () -> {
          boolean hasJoined = false;
          for (Key key : keys.values()) {
            if (!key.isInPass && key.isDueFrom(offset, nowNanos)) {
              key.endWait(nowNanos);
              key.isInPass = true;
              hasJoined = true;
            }
          }
          return hasJoined;
        });
  }

  /** Takes all keys out of the pass. They stay due. */
  void endPass() {
    run(() -> keys.values().forEach(key -> key.isInPass = false));
  }

  /** Records that all selected records before a position are handled. */
  void advanceTo(long position) {
    if (isActive()) {
      run(() -> advance(position));
    }
  }

  /**
   * Returns what a commit at a position must carry, or null if no key would be left. Each result
   * has a higher sequence than the last. The keys do not change, because a caller may still have
   * the position from before a {@link #load}.
   */
  @Nullable KeyProgress progressAt(long position) {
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
                    keys.values().stream().map(key -> key.storedAt(position)).toList()));
    KeyProgress unfinished = progress.from(0);
    return unfinished.keys().isEmpty() ? null : unfinished;
  }

  /** Describes the oldest waiting record for the status, or returns null if no key waits. */
  @Nullable ConsumerProblem problem() {
    if (!isActive()) {
      return null;
    }
    lock.lock();
    try {
      Key oldest = null;
      for (Key key : keys.values()) {
        oldest = oldest == null || key.first < oldest.first ? key : oldest;
      }
      if (oldest == null) {
        return null;
      }
      // Every step of the consumer asks, so format the text only when it changes.
      Summary current = new Summary(oldest.first, oldest.reason, keys.size());
      if (!current.equals(summary)) {
        summary = current;
        problem =
            ConsumerProblem.waitingKeys(
                current.offset, current.reason, slice, current.keys, isFull);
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
