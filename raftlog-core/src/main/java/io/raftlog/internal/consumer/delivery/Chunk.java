package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.keys.WaitingKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The unhandled records that one read has returned for a {@link Slice}. Used only by the serial
 * tasks of its {@code GroupConsumer}. A list that {@link #records} has returned never changes, so a
 * delivery may keep it.
 */
final class Chunk {
  /** The offset at which the slice continues after these records. */
  final long nextOffset;

  /** Returns the chunk's memory to the budget. */
  final Runnable release;

  private List<LogRecord> records;

  /** The number of leading records that are handled. */
  private int handled;

  /** The hashes of the records' keys. They are kept, because each key that waits searches them. */
  private long @Nullable [] hashes;

  Chunk(List<LogRecord> records, long nextOffset, Runnable release) {
    this.records = records;
    this.nextOffset = nextOffset;
    this.release = release;
  }

  List<LogRecord> records() {
    return handled == 0 ? records : records.subList(handled, records.size());
  }

  int size() {
    return records.size() - handled;
  }

  LogRecord get(int index) {
    return records.get(handled + index);
  }

  /** Removes the records before an offset, and returns their number. */
  int removeBefore(long offset) {
    int before = handled;
    while (size() > 0 && get(0).offset() < offset) {
      handled++;
    }
    return handled - before;
  }

  /** Removes the records with a key's hash that fail a test, and returns their number. */
  int removeUnless(long hash, Predicate<LogRecord> isKept) {
    long[] all =
        hashes == null ? records.stream().mapToLong(WaitingKeys::hashOf).toArray() : hashes;
    hashes = all;
    int first = handled;
    while (first < records.size() && all[first] != hash) {
      first++;
    }
    if (first == records.size()) {
      return 0;
    }
    int before = size();
    List<LogRecord> kept = new ArrayList<>(before);
    for (int i = handled; i < records.size(); i++) {
      if (all[i] != hash || isKept.test(records.get(i))) {
        all[kept.size()] = all[i];
        kept.add(records.get(i));
      }
    }
    records = kept;
    handled = 0;
    return before - size();
  }
}
