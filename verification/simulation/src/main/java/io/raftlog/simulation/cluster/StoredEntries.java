package io.raftlog.simulation.cluster;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries in a simulated storage, by storage index. Checks that each write satisfies the
 * contract of {@link StorageWrite}.
 */
final class StoredEntries {
  private static final int MAX_HARD_STATE_BYTES = 1 << 10;

  private final List<StoredEntry> entries = new ArrayList<>();
  private long firstIndex = 1;

  /** The last entry that was trimmed. */
  private StoredEntry base = new StoredEntry(0, 0, 0, 0, ByteBuffer.allocate(0));

  StoredEntries copy() {
    StoredEntries copy = new StoredEntries();
    copy.entries.addAll(entries);
    copy.firstIndex = firstIndex;
    copy.base = base;
    return copy;
  }

  void apply(StorageWrite write) {
    ByteBuffer hardState = write.hardState();
    require(
        hardState == null || hardState.remaining() <= MAX_HARD_STATE_BYTES,
        "a large hard state",
        write);
    require(write.truncateFrom() >= 0 && write.trimBefore() >= 0, "a negative index", write);
    if (write.truncateFrom() > 0 && write.truncateFrom() <= lastIndex()) {
      entries.subList((int) Math.max(0, write.truncateFrom() - firstIndex), entries.size()).clear();
    }
    for (StoredEntry entry : write.entries()) {
      StoredEntry last = entries.isEmpty() ? base : at(lastIndex());
      require(entry.index() == last.index() + 1, "a gap in the indexes", write);
      require(
          entry.firstOffset() == last.firstOffset() + last.recordCount(),
          "a gap in the offsets",
          write);
      require(entry.term() >= last.term(), "a decreasing term", write);
      entries.add(entry);
    }
    require(write.trimBefore() <= lastIndex() + 1, "a trim beyond the end", write);
    if (write.trimBefore() > firstIndex) {
      base = at(write.trimBefore() - 1);
      entries.subList(0, (int) (write.trimBefore() - firstIndex)).clear();
      firstIndex = write.trimBefore();
    }
  }

  private void require(boolean holds, String fault, StorageWrite write) {
    Violation.unless(
        holds, "StorageContract", () -> fault + " after entry " + lastIndex() + ": " + write);
  }

  long firstIndex() {
    return firstIndex;
  }

  long lastIndex() {
    return firstIndex + entries.size() - 1;
  }

  StoredEntry at(long index) {
    return entries.get((int) (index - firstIndex));
  }

  /** Replaces the bytes of an entry by corrupted ones. */
  void corrupt(long index, ByteBuffer bytes) {
    StoredEntry e = at(index);
    entries.set(
        (int) (index - firstIndex),
        new StoredEntry(e.index(), e.term(), e.firstOffset(), e.recordCount(), bytes));
  }

  List<StoredState.TermStart> terms() {
    List<StoredState.TermStart> terms = new ArrayList<>();
    long term = 0;
    for (StoredEntry entry : entries) {
      if (entry.term() != term) {
        term = entry.term();
        terms.add(new StoredState.TermStart(term, entry.index()));
      }
    }
    return terms;
  }

  List<ByteBuffer> read(long fromIndex, int maxBytes) {
    List<ByteBuffer> read = new ArrayList<>();
    long bytes = 0;
    for (long index = fromIndex; index >= firstIndex && index <= lastIndex(); index++) {
      ByteBuffer entry = at(index).bytes();
      bytes += entry.remaining();
      if (bytes > maxBytes && !read.isEmpty()) {
        break;
      }
      read.add(entry.duplicate());
    }
    return read;
  }

  long indexOf(long offset) {
    int low = 0;
    int high = entries.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      StoredEntry entry = entries.get(middle);
      if (offset < entry.firstOffset()) {
        high = middle - 1;
      } else if (offset >= entry.firstOffset() + entry.recordCount()) {
        low = middle + 1;
      } else {
        return entry.index();
      }
    }
    return 0;
  }
}
