package io.raftlog.rocksdb.internal.index;

import io.raftlog.rocksdb.internal.wal.EntryLocation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/**
 * Keeps the offsets and locations of entries on the heap for random reads, because two lookups in
 * RocksDB cost more than reading a small entry. It holds pages of consecutive entries, and no
 * entry's bytes. All logs of a storage share it. Thread-safe.
 *
 * <p><b>Every task that changes or deletes a location must call {@link #invalidate},</b> after
 * RocksDB has the change and before the task is reported as durable. Appends need not, because only
 * complete pages are cached.
 *
 * <p>Only reads of up to {@code RocksDbLog.RANDOM_READ_BYTES} use this cache.
 */
public final class LocationCache {
  static final int PAGE_ENTRIES = 128;

  /** The heap size of a page, including an estimate for its object headers. */
  static final int PAGE_BYTES = PAGE_ENTRIES * (Integer.BYTES + EntryLocation.BYTES) + 96;

  private static final long MAX_BYTES = 32L << 20;
  private static final int HEAP_DIVISOR = 64;

  /** Loading a page costs as much as several misses, so only one miss in this many loads a page. */
  private static final int MISSES_PER_LOAD = 4;

  /** A full cache loads more rarely, so that reads of a larger log do not keep replacing pages. */
  private static final int MISSES_PER_EVICTION = 256;

  /**
   * The entries of a log from {@code firstIndex}.
   *
   * @param ends each entry's end offset minus {@code firstOffset}; 0 for an entry without records
   * @param locations each entry's encoded location
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Page(int log, long firstIndex, long firstOffset, int[] ends, byte[] locations) {
    EntryLocation location(int slot) {
      int from = slot * EntryLocation.BYTES;
      return EntryLocation.decode(Arrays.copyOfRange(locations, from, from + EntryLocation.BYTES));
    }
  }

  private final long maxPages;

  /**
   * The pages, sorted by log and index, and therefore also by log and offset. A published list is
   * never changed. Every invalidation publishes a new list, by which a load detects it.
   */
  private final AtomicReference<List<Page>> pages = new AtomicReference<>(new ArrayList<>());

  LocationCache(long maxBytes) {
    this.maxPages = Math.max(1, maxBytes / PAGE_BYTES);
  }

  /**
   * Creates a cache that uses at most {@linkplain #HEAP_DIVISOR a share of the heap}, and at most
   * {@link #MAX_BYTES}.
   */
  static LocationCache forHeap() {
    return new LocationCache(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR));
  }

  /** Returns the index of the entry that holds an offset, or 0 if the entry is not cached. */
  public long indexOf(int log, long offset) {
    Page page = lastPage(pages(), log, each -> each.firstOffset <= offset);
    if (page != null) {
      for (int slot = 0; slot < PAGE_ENTRIES; slot++) {
        if (offset - page.firstOffset < page.ends[slot]) {
          return page.firstIndex + slot;
        }
      }
    }
    return 0;
  }

  /**
   * Returns the locations of the entries that fit into {@code maxBytes}, and at least one. Returns
   * an empty list unless one page has them all.
   */
  public List<EntryLocation> locations(int log, long fromIndex, int maxBytes) {
    Page page = pageOf(pages(), log, fromIndex);
    if (page != null) {
      List<EntryLocation> found = new ArrayList<>(1);
      long bytes = 0;
      for (int slot = (int) (fromIndex - page.firstIndex); slot < PAGE_ENTRIES; slot++) {
        EntryLocation next = page.location(slot);
        bytes += next.length();
        if (bytes <= maxBytes || found.isEmpty()) {
          found.add(next);
        }
        if (bytes >= maxBytes) {
          return found;
        }
      }
    }
    return List.of();
  }

  private static @Nullable Page pageOf(List<Page> all, int log, long index) {
    Page page = lastPage(all, log, each -> each.firstIndex <= index);
    return page != null && index - page.firstIndex < PAGE_ENTRIES ? page : null;
  }

  /** Returns a log's last page that passes a test. The pages that pass must come first. */
  private static @Nullable Page lastPage(List<Page> all, int log, Predicate<Page> test) {
    int end = endOfPassing(all, log, test);
    return end > 0 && all.get(end - 1).log == log ? all.get(end - 1) : null;
  }

  /** Returns the position after the pages of lower logs and the log's pages that pass a test. */
  private static int endOfPassing(List<Page> all, int log, Predicate<Page> test) {
    int low = 0;
    int high = all.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Page page = all.get(middle);
      if (page.log < log || (page.log == log && test.test(page))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Reports a miss, after which the cache sometimes loads the entry's page. Called within {@link
   * Database#read}.
   *
   * @param offset the offset of a record in the entry
   */
  public void maybeLoad(Database db, int log, long index, long offset) {
    int misses = pages().size() < maxPages ? MISSES_PER_LOAD : MISSES_PER_EVICTION;
    if (ThreadLocalRandom.current().nextInt(misses) == 0) {
      load(db, log, index, offset);
    }
  }

  /** Loads an entry's page if the page is complete. A full cache evicts a random page. */
  void load(Database db, int log, long index, long offset) {
    List<Page> before = pages();
    long firstIndex = index - (index - 1) % PAGE_ENTRIES;
    Page page = pageOf(before, log, index) == null ? readPage(db, log, firstIndex, offset) : null;
    if (page == null) {
      return;
    }
    List<Page> next = new ArrayList<>(before);
    if (next.size() >= maxPages) {
      next.remove(ThreadLocalRandom.current().nextInt(next.size()));
    }
    next.add(endOfPassing(next, log, each -> each.firstIndex < firstIndex), page);
    // If the list has changed, the page may have been read before a truncation, so it is dropped.
    pages.compareAndSet(before, next);
  }

  /**
   * Returns null if a location is missing or unreadable; the uncached read reports corruption. An
   * unreadable offset key only makes the page cover fewer offsets.
   */
  private static @Nullable Page readPage(Database db, int log, long firstIndex, long offset) {
    byte[] locations = readLocations(db, log, firstIndex);
    if (locations == null) {
      return null;
    }
    try (RocksIterator rows = db.iterator(db.offsets())) {
      long firstOffset = -1;
      rows.seekForPrev(Layout.key(log, offset));
      for (; slotAt(rows, log, firstIndex) >= 0; rows.prev()) {
        firstOffset = Layout.numberOf(rows.key());
      }
      if (firstOffset < 0) {
        return null;
      }
      int[] ends = new int[PAGE_ENTRIES];
      long end = 0;
      rows.seek(Layout.key(log, firstOffset));
      for (int slot; (slot = slotAt(rows, log, firstIndex)) >= 0; rows.next()) {
        boolean isAdjacent = Layout.numberOf(rows.key()) == firstOffset + end;
        end += Integer.toUnsignedLong(ByteBuffer.wrap(rows.value()).getInt(Long.BYTES));
        if (!isAdjacent || end > Integer.MAX_VALUE) {
          return null;
        }
        ends[slot] = (int) end;
      }
      return new Page(log, firstIndex, firstOffset, ends, locations);
    }
  }

  /** Reads backwards, so that the incomplete page at the end of a log costs only one seek. */
  private static byte @Nullable [] readLocations(Database db, int log, long firstIndex) {
    try (RocksIterator rows = db.iterator(db.entries())) {
      ByteBuffer locations = ByteBuffer.allocate(PAGE_ENTRIES * EntryLocation.BYTES);
      rows.seek(Layout.key(log, firstIndex + PAGE_ENTRIES - 1));
      for (int slot = PAGE_ENTRIES - 1; slot >= 0; slot--, rows.prev()) {
        if (!rows.isValid() || !Arrays.equals(rows.key(), Layout.key(log, firstIndex + slot))) {
          return null;
        }
        locations.put(slot * EntryLocation.BYTES, rows.value());
      }
      return locations.array();
    }
  }

  /** Returns the position of the iterator's entry in a page, or -1 if it is not in the page. */
  private static int slotAt(RocksIterator rows, int log, long firstIndex) {
    boolean isOfLog = rows.isValid() && Layout.logNumberOf(rows.key()) == log;
    long slot = isOfLog ? Layout.u64(rows.value()) - firstIndex : -1;
    return slot >= 0 && slot < PAGE_ENTRIES ? (int) slot : -1;
  }

  /**
   * Drops the pages that have an entry from {@code fromIndex} up to {@code toIndex}, exclusive, and
   * cancels the loads in progress.
   */
  public void invalidate(int log, long fromIndex, long toIndex) {
    pages.updateAndGet(
        before -> {
          List<Page> next = new ArrayList<>(before);
          next.removeIf(
              page ->
                  page.log == log
                      && page.firstIndex + PAGE_ENTRIES > fromIndex
                      && page.firstIndex < toIndex);
          return next;
        });
  }

  private List<Page> pages() {
    return Objects.requireNonNull(pages.get());
  }

  void clear() {
    pages.set(new ArrayList<>());
  }
}
