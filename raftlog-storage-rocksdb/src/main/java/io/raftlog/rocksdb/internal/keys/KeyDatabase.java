package io.raftlog.rocksdb.internal.keys;

import io.raftlog.rocksdb.internal.files.UserPaths;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * Stores one log's key index in a RocksDB database. Thread-safe: every call holds a lock, so that
 * native memory is never freed while it is in use.
 *
 * <p>A row's key is its label and its big-endian offset, and its value is empty. RocksDB's
 * write-ahead log is off. Write buffers are flushed whole and in order, and each batch includes the
 * {@link IndexState}, so after a crash the index is as it was after some earlier call.
 *
 * <p>The state is one more key, with the formation id, the start and end offsets, and the checksum
 * of the last record. A clean close flushes the index.
 *
 * <p>Bloom filters cover whole labels, so the lookup of a new key or id rarely reads a data block.
 * The filters are partitioned, so a cache miss reads only a few KiB. Lookups share one iterator,
 * and {@code NewestRows} caches the highest offsets of recently used labels. The reclaimer closes
 * the iterator on each pass, because it pins flushed write buffers, and drops an unused cache.
 *
 * <p>After a trim, the member scans the index in steps of {@link #SWEEP_ROWS} rows, and deletes the
 * rows of trimmed records. Their hashes stay on disk until RocksDB compacts them.
 */
final class KeyDatabase implements KeyIndex {
  private static final byte[] EMPTY = new byte[0];
  private static final long NONE = -1;

  /**
   * The key of the {@link IndexState}. It has the shape of a row, as the prefix filters require,
   * and an offset that no row has.
   */
  private static final byte[] STATE = key(new byte[LABEL_BYTES], NONE);

  /** The maximum number of rows that one call of {@link #trim} examines. */
  private static final int SWEEP_ROWS = 2_048;

  private interface Call<T> {
    T run() throws RocksDBException;
  }

  private final String logId;
  private final Path dataDirectory;
  private final RocksDB rocks;
  private final KeyOptions options;
  private final Runnable afterWrite;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong bufferedRows = new AtomicLong();
  private IndexState state;
  private boolean isClosed;

  /** The iterator that lookups share. A write refreshes it, or closes it if it was not used. */
  private @Nullable RocksIterator lookups;

  private boolean wasLookedUpSinceWrite;

  /** Null while there are no lookups, so that an idle index neither keeps nor fills it. */
  private @Nullable NewestRows newest;

  private boolean wasLookedUpSinceRelease;

  /** The key at which the next {@link #trim} continues; null to begin at the first row. */
  private byte @Nullable [] sweepFrom;

  /**
   * Creates an empty index, and takes ownership of the open database.
   *
   * @param dataDirectory the node's data directory, for messages
   * @param afterWrite runs after each write, without the lock
   */
  KeyDatabase(
      String logId,
      UUID formation,
      Path dataDirectory,
      RocksDB rocks,
      KeyOptions options,
      Runnable afterWrite) {
    this.logId = logId;
    this.dataDirectory = dataDirectory;
    this.rocks = rocks;
    this.options = options;
    this.afterWrite = afterWrite;
    this.state = new IndexState(formation, 0, 0, 0);
  }

  /** Reads the stored state. Returns false if it is missing, or has another formation id. */
  boolean tryLoad() {
    return call(
        () -> {
          IndexState stored = IndexState.decode(rocks.get(STATE));
          if (stored == null || !stored.formation().equals(state.formation())) {
            return false;
          }
          state = stored;
          return true;
        });
  }

  @Override
  public long startOffset() {
    return call(() -> state.startOffset());
  }

  @Override
  public long endOffset() {
    return call(() -> state.endOffset());
  }

  @Override
  public long endChecksum() {
    return call(() -> state.endChecksum());
  }

  @Override
  public void add(List<Row> rows, long endOffset, long endChecksum) {
    // Sorted rows share most of their path through the write buffer's skip list.
    List<byte[]> keys =
        rows.stream()
            .map(row -> key(row.label(), row.offset()))
            .sorted(Arrays::compareUnsigned)
            .toList();
    call(
        () -> {
          try (WriteBatch batch = new WriteBatch()) {
            for (byte[] key : keys) {
              batch.put(key, EMPTY);
            }
            write(batch, state.endingAt(endOffset, endChecksum));
          }
          if (newest != null) {
            for (Row row : rows) {
              newest.put(row.label(), row.offset());
            }
          }
          refreshLookups();
          return true;
        });
    afterWrite.run();
  }

  private void write(WriteBatch batch, IndexState next) throws RocksDBException {
    batch.put(STATE, next.encode());
    rocks.write(options.withoutWal, batch);
    state = next;
    bufferedRows.addAndGet(batch.count());
  }

  /** Makes a write visible to lookups. Refreshing an iterator is cheaper than opening one. */
  private void refreshLookups() throws RocksDBException {
    if (lookups != null && wasLookedUpSinceWrite) {
      lookups.refresh();
    } else {
      closeLookups();
    }
    wasLookedUpSinceWrite = false;
  }

  @Override
  public long last(byte[] label, long toOffset) {
    return call(
        () -> {
          if (toOffset <= 0) {
            return NONE;
          }
          long known = newest().get(label);
          if (known < toOffset && known >= state.startOffset()) {
            return known;
          }
          RocksIterator rows = lookups();
          rows.seekForPrev(key(label, toOffset - 1));
          return offsetAt(rows, label);
        });
  }

  @Override
  public long[] list(byte[] label, long fromOffset, long toOffset, int max) {
    return call(
        () -> {
          LongStream.Builder found = LongStream.builder();
          RocksIterator rows = lookups();
          rows.seek(key(label, Math.max(0, fromOffset)));
          for (int count = 0; count < max; count++, rows.next()) {
            long offset = offsetAt(rows, label);
            if (offset == NONE || offset >= toOffset) {
              break;
            }
            found.add(offset);
          }
          long[] offsets = found.build().toArray();
          if (offsets.length > 0 && offsets.length < max && toOffset >= state.endOffset()) {
            newest().put(label, offsets[offsets.length - 1]);
          }
          return offsets;
        });
  }

  private NewestRows newest() {
    wasLookedUpSinceRelease = true;
    if (newest == null) {
      newest = new NewestRows();
    }
    return newest;
  }

  private RocksIterator lookups() {
    wasLookedUpSinceWrite = true;
    if (lookups == null) {
      lookups = rocks.newIterator(options.oneLabel);
    }
    return lookups;
  }

  private void closeLookups() {
    if (lookups != null) {
      lookups.close();
      lookups = null;
    }
  }

  /** Returns the offset of the iterator's row, or {@link #NONE} if it is not a row of the label. */
  private static long offsetAt(RocksIterator rows, byte[] label) throws RocksDBException {
    byte[] key = keyAt(rows);
    return key != null && Arrays.equals(key, 0, LABEL_BYTES, label, 0, LABEL_BYTES)
        ? offsetOf(key)
        : NONE;
  }

  /** Returns the iterator's key, or null at the end. A corrupt block also ends it, but throws. */
  private static byte @Nullable [] keyAt(RocksIterator rows) throws RocksDBException {
    if (rows.isValid()) {
      return rows.key();
    }
    rows.status();
    return null;
  }

  @Override
  public boolean trim(long startOffset) {
    boolean mayHaveMore = call(() -> sweep(startOffset));
    afterWrite.run();
    return mayHaveMore;
  }

  private boolean sweep(long startOffset) throws RocksDBException {
    try (RocksIterator rows = rocks.newIterator(options.allLabels);
        WriteBatch batch = new WriteBatch()) {
      if (sweepFrom == null || startOffset != state.startOffset()) {
        rows.seekToFirst();
      } else {
        rows.seek(sweepFrom);
      }
      byte[] key = keyAt(rows);
      for (int count = 0; key != null && count < SWEEP_ROWS; count++) {
        long offset = offsetOf(key);
        if (offset != NONE && offset < startOffset) {
          batch.delete(key);
        }
        rows.next();
        key = keyAt(rows);
      }
      write(batch, state.startingAt(startOffset));
      closeLookups();
      sweepFrom = key;
      return key != null;
    }
  }

  private static byte[] key(byte[] label, long offset) {
    return ByteBuffer.allocate(LABEL_BYTES + Long.BYTES)
        .put(label, 0, LABEL_BYTES)
        .putLong(offset)
        .array();
  }

  private static long offsetOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(LABEL_BYTES);
  }

  /** Returns the number of rows and deletions that were written since the last flush began. */
  long bufferedRows() {
    return bufferedRows.get();
  }

  void flush(FlushOptions how) {
    call(
        () -> {
          closeLookups(); // The iterator would keep the write buffer in memory.
          bufferedRows.set(0);
          rocks.flush(how);
          return true;
        });
  }

  /**
   * Closes the shared iterator, which keeps flushed write buffers in memory and compacted tables on
   * disk. Also drops the cached rows if no lookup has used them since the last call. Does nothing
   * during another call, so that a stalled index cannot block the caller.
   */
  void tryReleaseIdleMemory() {
    if (lock.tryLock()) {
      try {
        closeLookups();
        if (!wasLookedUpSinceRelease) {
          newest = null;
        }
        wasLookedUpSinceRelease = false;
      } finally {
        lock.unlock();
      }
    }
  }

  /** Returns the size of all write buffers, including flushed buffers that an iterator pins. */
  long writeBufferBytes() {
    return call(() -> rocks.getLongProperty("rocksdb.size-all-mem-tables"));
  }

  private <T> T call(Call<T> call) {
    lock.lock();
    try {
      if (isClosed) {
        throw new StorageException(
            "the key index of log " + logId + " was dropped, or its storage was closed", null);
      }
      return call.run();
    } catch (RocksDBException e) {
      throw new UserPaths(dataDirectory)
          .unchecked(
              new StorageException(
                  "cannot use the key index of log " + logId + ": " + e.getMessage(), e));
    } finally {
      lock.unlock();
    }
  }

  /** Closes the database without a flush. Waits for a call in progress. */
  void close() {
    lock.lock();
    try {
      isClosed = true;
      closeLookups();
      rocks.close();
    } finally {
      lock.unlock();
    }
  }
}
