package io.raftlog.internal.consumer.keys;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the keys of {@link WaitingKeys} in sorted sets, so that a step of the consumer visits only
 * the keys that it changes. Guarded by the lock of that class.
 */
final class KeySchedule {
  /** Longer keys are not kept in memory, so a pass scans the log for them. */
  private static final int MAX_KEY_BYTES = 128;

  private static final Comparator<Key> BY_FIRST =
      Comparator.<Key>comparingLong(key -> key.first).thenComparingLong(key -> key.hash);
  private static final Comparator<Key> BY_LAST =
      Comparator.<Key>comparingLong(key -> key.last).thenComparingLong(key -> key.hash);
  private static final Comparator<Key> BY_DUE_TIME =
      (a, b) ->
          a.dueNanos == b.dueNanos
              ? Long.compare(a.hash, b.hash)
              : Long.signum(a.dueNanos - b.dueNanos);

  private enum Stage {
    WAITING,
    DUE,

    /** The key is in the pass, which has not reached its first record. */
    JOINED,

    /** The key is in the pass, and continues at {@link KeySchedule#passOffset}. */
    REACHED
  }

  /** A key whose records from {@code first} to {@code last}, inclusive, are not handled. */
  private static final class Key {
    final long hash;
    long first;
    long last;
    long dueNanos;

    /** The stored due time. It is 0 for a short wait, or each retry would need a commit. */
    long dueMillis;

    /**
     * The key's bytes, if all its waiting records are known to have them. Different keys can share
     * a hash, so this is known only to an owner that has seen each of those records.
     */
    byte @Nullable [] bytes;

    String reason = "the previous owner's handler has requested a wait";
    Stage stage = Stage.WAITING;

    Key(long hash, long first) {
      this.hash = hash;
      this.first = first;
    }

    boolean isInPass() {
      return stage == Stage.JOINED || stage == Stage.REACHED;
    }
  }

  /** The oldest waiting record. */
  record Oldest(long offset, String reason) {}

  private final TreeMap<Long, Key> byHash = new TreeMap<>();
  private final NavigableSet<Key> byDueTime = new TreeSet<>(BY_DUE_TIME);
  private final NavigableSet<Key> waiting = new TreeSet<>(BY_FIRST);
  private final NavigableSet<Key> due = new TreeSet<>(BY_FIRST);
  private final NavigableSet<Key> joined = new TreeSet<>(BY_FIRST);
  private final NavigableSet<Key> reached = new TreeSet<>(BY_LAST);

  /** The offset before which the pass has handled the records of the reached keys. */
  private long passOffset;

  int size() {
    return byHash.size();
  }

  boolean contains(long hash) {
    return byHash.containsKey(hash);
  }

  void clear() {
    byHash.clear();
    List.of(byDueTime, waiting, due, joined, reached).forEach(NavigableSet::clear);
  }

  /** Adds a key that a previous owner has stored. */
  void load(KeyProgress.Key stored, long dueNanos, boolean isInPass) {
    Key key = new Key(stored.hash(), stored.first());
    key.last = stored.last();
    key.dueMillis = stored.dueMillis();
    key.dueNanos = dueNanos;
    byHash.put(key.hash, key);
    enter(key, isInPass ? Stage.JOINED : Stage.WAITING);
  }

  /** Makes a record and the later records of its key wait. */
  void park(LogRecord record, long dueNanos, long dueMillis, String reason) {
    long offset = record.offset();
    Key key = byHash.computeIfAbsent(WaitingKeys.hashOf(record), hash -> newKey(hash, record));
    leave(key);
    key.first = offset;
    key.last = Math.max(key.last, offset);
    key.dueNanos = dueNanos;
    key.dueMillis = dueMillis;
    key.reason = reason;
    enter(key, Stage.WAITING);
  }

  private static Key newKey(long hash, LogRecord record) {
    Key key = new Key(hash, record.offset());
    ByteBuffer bytes = record.key();
    if (bytes != null && bytes.remaining() <= MAX_KEY_BYTES) {
      key.bytes = Buffers.bytesOf(bytes);
    }
    return key;
  }

  /** Returns the bytes of the keys in the pass, or none if they are unknown or too many. */
  List<ByteBuffer> keysOfPass() {
    List<ByteBuffer> found = new ArrayList<>();
    for (NavigableSet<Key> keys : List.of(joined, reached)) {
      for (Key key : keys) {
        if (key.bytes == null || found.size() == SliceFilter.MAX_KEYS) {
          return List.of();
        }
        found.add(ByteBuffer.wrap(key.bytes));
      }
    }
    return found;
  }

  /** Returns whether a record must be delivered now, and notes it if it belongs to a key. */
  boolean select(LogRecord record, long ahead) {
    long offset = record.offset();
    Key key = byHash.get(WaitingKeys.hashOf(record));
    if (key == null) {
      return offset >= ahead;
    }
    if (key.bytes != null && !ByteBuffer.wrap(key.bytes).equals(record.key())) {
      key.bytes = null;
    }
    if (offset > key.last) {
      boolean isSortedByLast = key.stage == Stage.REACHED && reached.remove(key);
      key.last = offset;
      if (isSortedByLast) {
        reached.add(key);
      }
    }
    return key.isInPass() && offset >= firstOf(key);
  }

  /** Moves the keys of the pass to a position, and removes those that have no record left. */
  void advance(long position, long ahead) {
    passOffset = reached.isEmpty() ? position : Math.max(passOffset, position);
    while (!joined.isEmpty() && joined.first().first <= position) {
      move(joined.first(), Stage.REACHED);
    }
    while (!reached.isEmpty() && (passOffset > reached.first().last || passOffset >= ahead)) {
      Key finished = reached.first();
      leave(finished);
      byHash.remove(finished.hash);
    }
  }

  /** Gives up the records before an offset. */
  void skipTo(long offset, long ahead) {
    for (Key key : List.copyOf(byHash.values())) {
      leave(key);
      key.first = Math.max(key.first, offset);
      if (key.first > key.last || key.first >= ahead) {
        byHash.remove(key.hash);
      } else {
        enter(key, key.isInPass() ? Stage.JOINED : key.stage);
      }
    }
  }

  /** Makes all keys due. */
  void endWaits() {
    byHash.values().forEach(key -> key.dueMillis = 0);
    moveAll(waiting, Stage.DUE);
  }

  /** Returns the lowest offset of a due key that is at least {@code from}, or the maximum value. */
  long firstDue(long from, long nowNanos) {
    wake(nowNanos);
    long ofReached = reached.isEmpty() || passOffset < from ? Long.MAX_VALUE : passOffset;
    return Math.min(ofReached, Math.min(firstFrom(due, from), firstFrom(joined, from)));
  }

  private static long firstFrom(NavigableSet<Key> keys, long from) {
    Key key = keys.ceiling(new Key(Long.MIN_VALUE, from));
    return key == null ? Long.MAX_VALUE : key.first;
  }

  /** Returns the time until the next key is due, which is 0 if a key is due now. */
  long nanosUntilDue(long nowNanos) {
    return byDueTime.size() < size() || byDueTime.isEmpty()
        ? 0
        : Math.max(0, byDueTime.first().dueNanos - nowNanos);
  }

  /** Adds the due keys that a pass at an offset can reach. Returns whether it has added any. */
  boolean joinPass(long offset, long nowNanos) {
    wake(nowNanos);
    if (offset < passOffset) {
      // The joining keys must not inherit the progress of the keys that the pass has reached.
      moveAll(reached, Stage.JOINED);
    }
    List<Key> joining = List.copyOf(due.tailSet(new Key(Long.MIN_VALUE, offset), true));
    for (Key key : joining) {
      key.dueMillis = 0;
      move(key, Stage.JOINED);
    }
    return !joining.isEmpty();
  }

  /** Takes all keys out of the pass. They stay due. */
  void endPass() {
    moveAll(joined, Stage.DUE);
    moveAll(reached, Stage.DUE);
  }

  private void wake(long nowNanos) {
    while (!byDueTime.isEmpty() && nowNanos - byDueTime.first().dueNanos >= 0) {
      move(byDueTime.first(), Stage.DUE);
    }
  }

  /** Returns the keys as they are once the pass has reached a position, sorted by their hashes. */
  List<KeyProgress.Key> storedAt(long position) {
    List<KeyProgress.Key> stored = new ArrayList<>(size());
    for (Key key : byHash.values()) {
      long first = key.isInPass() ? Math.max(firstOf(key), position) : key.first;
      stored.add(new KeyProgress.Key(key.hash, first, key.last, key.dueMillis));
    }
    return stored;
  }

  @Nullable Oldest oldest() {
    Key oldest = null;
    for (NavigableSet<Key> keys : List.of(waiting, due, joined, reached)) {
      if (!keys.isEmpty() && (oldest == null || firstOf(keys.first()) < firstOf(oldest))) {
        oldest = keys.first();
      }
    }
    return oldest == null ? null : new Oldest(firstOf(oldest), oldest.reason);
  }

  private long firstOf(Key key) {
    return key.stage == Stage.REACHED ? passOffset : key.first;
  }

  private void moveAll(NavigableSet<Key> keys, Stage stage) {
    while (!keys.isEmpty()) {
      move(keys.first(), stage);
    }
  }

  private void move(Key key, Stage stage) {
    leave(key);
    enter(key, stage);
  }

  /** Takes a key out of its sorted sets, so that its fields may change. */
  private void leave(Key key) {
    setOf(key.stage).remove(key);
    if (key.stage == Stage.WAITING) {
      byDueTime.remove(key);
    }
    key.first = firstOf(key);
  }

  private void enter(Key key, Stage stage) {
    key.stage = stage;
    setOf(stage).add(key);
    if (stage == Stage.WAITING) {
      byDueTime.add(key);
    }
  }

  private NavigableSet<Key> setOf(Stage stage) {
    return switch (stage) {
      case WAITING -> waiting;
      case DUE -> due;
      case JOINED -> joined;
      case REACHED -> reached;
    };
  }
}
