package io.raftlog.rocksdb.internal.index;

import io.raftlog.rocksdb.internal.files.DiskFullException;
import io.raftlog.rocksdb.internal.files.FileDescriptors;
import io.raftlog.rocksdb.internal.files.HeldDirectory;
import io.raftlog.rocksdb.internal.files.IdleHandles;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Reads and writes the open RocksDB database, and owns all of its native objects. Only one thread
 * at a time writes: first the thread that opens the storage, and then the writer thread. The
 * exception is {@link #maybeFlushSmall}, which is safe because it only deletes a key that never
 * exists. Any thread may read, through {@link #read}, which keeps the native memory from being
 * freed meanwhile.
 */
public final class Database implements AutoCloseable {
  /** A read operation. */
  public interface Read<T> {
    T from(Database database) throws RocksDBException;
  }

  /** Pause between two checks whether RocksDB accepts writes again: 1 ms. */
  private static final long WRITE_STALL_POLL_NANOS = 1_000_000;

  /**
   * The number of keys buffered by {@link #defer} at which the buffer is written to RocksDB. The
   * buffer is kept small because each lookup of an entry scans it.
   */
  private static final int MAX_PENDING_KEYS = 1024;

  private static final int MAX_IDLE_ITERATORS = 8;

  private static final byte[] APPLIED = Layout.metadataKey(Layout.NODE, Layout.KIND_APPLIED);

  /** Restores the unflushed keys that the database lost when it was reopened. */
  public interface Refill {
    void accept(Database database) throws IOException, RocksDBException;
  }

  /**
   * A consistent view of one log's keys in a column family.
   *
   * @param stored an iterator over RocksDB, which lacks some or all of the pending keys
   * @param pending the log's newest keys, which {@link Database#defer} has buffered on the heap, in
   *     ascending order
   */
  public record View(RocksIterator stored, List<KeyValue> pending) implements AutoCloseable {
    @Override
    public void close() {
      stored.close();
    }
  }

  private final Path directory;
  private final Path held;
  private final DatabaseOptions options;
  private final List<ColumnFamilyHandle> handles = new ArrayList<>();
  private final List<Family> families = new ArrayList<>();
  private RocksDB rocks;
  private final ReadOptions readOptions = new ReadOptions();
  private final ReadOptions persistedReadOptions =
      new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
  private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
  private final WriteOptions noSlowdown =
      new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
  private final FlushOptions flush =
      new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

  /** Readers hold the read lock; the write lock is taken to free the memory, or to reopen. */
  private final ReadWriteLock inUse = new ReentrantReadWriteLock();

  private final LocationCache locationCache = LocationCache.forHeap();

  private boolean closed;

  /** The iterators of {@link #floor}, which are kept until a write that they would not see. */
  private final IdleHandles<RocksIterator> iterators = new IdleHandles<>(MAX_IDLE_ITERATORS);

  /**
   * The keys that {@link #defer} has buffered. Replaced by an empty instance when the keys have
   * been written to RocksDB.
   */
  private volatile PendingKeys pending = new PendingKeys();

  private Database(Path directory, Path held, DatabaseOptions options) throws RocksDBException {
    this.directory = directory;
    this.held = held;
    this.options = options;
    try {
      this.rocks = open();
    } catch (Throwable e) {
      closeOptions();
      throw e;
    }
  }

  /**
   * Opens the database. The database takes ownership of the options, and closes them even if
   * opening fails.
   */
  public static Database open(Path directory, DatabaseOptions options) throws RocksDBException {
    return open(directory, directory, options);
  }

  /**
   * Opens the database. The database takes ownership of the options, and closes them even if
   * opening fails.
   *
   * @param directory the database's directory, for messages
   * @param held the same directory, reached through the {@link HeldDirectory}
   */
  public static Database open(Path directory, Path held, DatabaseOptions options)
      throws RocksDBException {
    return new Database(directory, held, options);
  }

  private RocksDB open() throws RocksDBException {
    RocksDB opened = RocksDB.open(options.database(), held.toString(), options.families(), handles);
    for (ColumnFamilyHandle handle : handles) {
      families.add(new Family((byte) families.size(), handle));
    }
    return opened;
  }

  /**
   * Opens RocksDB again after it has failed because it ran out of file descriptors. RocksDB does
   * not recover from that by itself, and its Java API has no method to trigger a recovery. The keys
   * that were only in memory are lost; {@code refill} puts them back before any thread can read.
   * Called by the writer thread. Blocks until file descriptors are available.
   *
   * @throws IOException when RocksDB cannot be opened for another reason; nothing can be read any
   *     more
   */
  public void reopen(FileDescriptors descriptors, Refill refill)
      throws IOException, RocksDBException {
    Lock lock = inUse.writeLock();
    lock.lock();
    try {
      closed = true;
      FileDescriptors.Retry retry = descriptors.retry("open " + directory);
      while (true) {
        closeRocks();
        try {
          rocks = open();
          refill.accept(this);
          closed = false;
          return;
        } catch (IOException | RocksDBException e) {
          if (!retry.awaitAfter(e)) {
            throw e;
          }
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private void closeRocks() {
    // Dropping the buffered keys is safe, because they are replayed from the write-ahead log.
    pending = new PendingKeys();
    iterators.clear();
    handles.forEach(ColumnFamilyHandle::close);
    rocks.close();
    handles.clear();
    families.clear();
  }

  /** Creates a database that has only the layout's version and the node's incarnation. */
  public static void create(Path directory, DatabaseOptions options, byte[] incarnation)
      throws RocksDBException {
    options.database().setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    List<ColumnFamilyDescriptor> descriptors = options.families();
    try (RocksDB rocks =
            RocksDB.open(options.database(), directory.toString(), descriptors, handles);
        WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
        FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
      rocks.put(
          unlogged,
          Layout.metadataKey(Layout.NODE, Layout.KIND_VERSION),
          Layout.u32(Layout.VERSION));
      rocks.put(unlogged, Layout.metadataKey(Layout.NODE, Layout.KIND_INCARNATION), incarnation);
      rocks.flush(wait, handles);
      handles.forEach(ColumnFamilyHandle::close);
    }
  }

  /** Reads every table's index and checks every block's checksum. Called while opening. */
  void verifyTables() throws RocksDBException {
    rocks.verifyChecksum();
  }

  public LocationCache locationCache() {
    return locationCache;
  }

  public Family metadata() {
    return families.get(0);
  }

  public Family entries() {
    return families.get(1);
  }

  public Family offsets() {
    return families.get(2);
  }

  /** Returns the column family that a write-ahead log record refers to by {@code code}. */
  public Family family(byte code) {
    return families.get(code);
  }

  /** The number of the last record of the write-ahead log that was applied to RocksDB, or 0. */
  public long appliedRecord() throws RocksDBException {
    byte[] number = metadata(APPLIED);
    return number == null ? 0 : Layout.u64(number);
  }

  /**
   * Returns the number of the last write-ahead log record that RocksDB has flushed to its tables,
   * or 0. Called by the reclaimer.
   */
  public long persistedRecord() throws RocksDBException {
    byte[] number = persistedMetadata(APPLIED);
    return number == null ? 0 : Layout.u64(number);
  }

  /** Returns a metadata value from the flushed tables only, or null. Called by the reclaimer. */
  public byte @Nullable [] persistedMetadata(byte[] key) throws RocksDBException {
    return rocks.get(metadata().handle(), persistedReadOptions, key);
  }

  /**
   * Keeps the keys of a batch that {@linkplain Batch#onlyAppends only appends} on the heap, to
   * write them later. Until then, only {@link #view} shows them. Called by the writer thread.
   */
  public void defer(Batch batch, long number) throws IOException, RocksDBException {
    pending.add(batch.puts(), number);
    if (pending.count() >= MAX_PENDING_KEYS) {
      applyPending();
    }
  }

  /** Writes the {@linkplain #defer deferred} keys. If that fails, they remain readable. */
  public void applyPending() throws IOException, RocksDBException {
    if (pending.count() > 0) {
      try (WriteBatch batch = new WriteBatch()) {
        pending.addTo(batch, metadata());
        addRecordNumber(batch, pending.lastRecord());
        write(batch);
      }
      pending = new PendingKeys();
    }
  }

  /**
   * Applies a batch to RocksDB. The batch includes the number of its write-ahead log record (see
   * {@link #appliedRecord}), and stays in memory until the next flush. All column families are
   * flushed atomically, so the tables always hold exactly the records up to some number. Called by
   * the thread that owns the database. Blocks while RocksDB stalls writes to flush its memtables.
   *
   * @throws IOException when RocksDB cannot write its memory to the disk. RocksDB itself would wait
   *     forever when the disk is full
   */
  public void apply(WriteBatch batch) throws IOException, RocksDBException {
    applyPending();
    write(batch);
  }

  /** Calls {@link #addRecordNumber}, then {@link #apply(WriteBatch)}. */
  public void apply(WriteBatch batch, long number) throws IOException, RocksDBException {
    addRecordNumber(batch, number);
    apply(batch);
  }

  /**
   * Adds the number of a batch's write-ahead log record to the batch; see {@link #appliedRecord}.
   */
  public void addRecordNumber(WriteBatch batch, long number) throws RocksDBException {
    batch.put(metadata().handle(), APPLIED, Layout.u64(number));
  }

  private void write(WriteBatch batch) throws IOException, RocksDBException {
    while (!tryWriteWithoutSlowdown(batch)) {
      checkBackgroundErrors();
      if (rocks.getLongProperty("rocksdb.is-write-stopped") == 0) {
        rocks.write(withoutWal, batch); // writes are only throttled, so let RocksDB apply the delay
        break;
      }
      LockSupport.parkNanos(WRITE_STALL_POLL_NANOS);
    }
    iterators.clear();
  }

  private boolean tryWriteWithoutSlowdown(WriteBatch batch) throws RocksDBException {
    try {
      rocks.write(noSlowdown, batch);
      return true;
    } catch (RocksDBException e) {
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
        throw e;
      }
      return false;
    }
  }

  /** Starts a flush of RocksDB's memtables, and does not wait for it. */
  public void flush() throws RocksDBException {
    rocks.flush(flush, handles);
  }

  /**
   * Starts a {@link #flush} unless one is already in progress, and returns whether it started one.
   */
  public boolean maybeFlush() throws RocksDBException {
    boolean isIdle = rocks.getLongProperty("rocksdb.num-immutable-mem-table") == 0;
    if (isIdle) {
      flush();
    }
    return isIdle;
  }

  /**
   * Like {@link #maybeFlush}, for a flush that may produce tiny tables. Called by the reclaimer.
   */
  public boolean maybeFlushSmall() throws RocksDBException {
    expectSmallFlush();
    return maybeFlush();
  }

  /**
   * Prepares for a flush that may produce tiny tables. RocksDB never merges tables whose key ranges
   * do not overlap, so each such flush would leave two more files forever. To make the tables
   * overlap, this method deletes a key that is lower than all others and never exists.
   */
  public void expectSmallFlush() throws RocksDBException {
    byte[] lowest = Layout.key(Layout.NODE, 0);
    rocks.delete(entries().handle(), withoutWal, lowest);
    rocks.delete(offsets().handle(), withoutWal, lowest);
  }

  /**
   * A metadata value, or null. Called by the thread that owns the database, or within {@link
   * #read}.
   */
  public byte @Nullable [] metadata(byte[] key) throws RocksDBException {
    return rocks.get(metadata().handle(), readOptions, key);
  }

  /** A new iterator. Called by the thread that owns the database, or within {@link #read}. */
  public RocksIterator iterator(Family family) {
    return rocks.newIterator(family.handle(), readOptions);
  }

  /**
   * Returns the highest key up to {@code key} with its value, or null. Ignores deferred keys. Also
   * returns null after an error, which a {@link #view} then reports. Called within {@link #read}.
   */
  public @Nullable KeyValue floor(Family family, byte[] key) {
    IdleHandles.Lease<RocksIterator> lease = iterators.take(family.code(), () -> iterator(family));
    try {
      RocksIterator rows = lease.handle();
      rows.seekForPrev(key);
      return rows.isValid() ? new KeyValue(family, rows.key(), rows.value()) : null;
    } finally {
      iterators.giveBack(lease);
    }
  }

  /** Returns a value, or null. Ignores deferred keys. Called within {@link #read}. */
  public byte @Nullable [] get(Family family, byte[] key) throws RocksDBException {
    return rocks.get(family.handle(), readOptions, key);
  }

  /** Releases the tables and write buffers that idle iterators hold. Any thread may call this. */
  public void closeIdleIterators() {
    iterators.clear();
  }

  /** Opens a view that includes a log's deferred keys. Called within {@link #read}. */
  public View view(Family family, int logNumber) {
    while (true) {
      PendingKeys before = pending;
      List<KeyValue> keys = before.keysOfLog(family, logNumber);
      RocksIterator iterator = iterator(family);
      // Retry if the buffered keys were written to RocksDB in the meantime. The iterator might then
      // reflect a later truncation, while our copy of the keys still lists the truncated entries.
      if (before == pending) {
        return new View(iterator, keys);
      }
      iterator.close();
    }
  }

  /**
   * Runs a read operation, and keeps the database from being closed or reopened meanwhile. Any
   * thread may call this.
   *
   * @throws StorageException when reading fails or the database is closed
   */
  public <T> T read(String what, Read<T> read) {
    Lock lock = inUse.readLock();
    lock.lock();
    try {
      if (closed) {
        throw new StorageException("cannot read " + what + ": the storage is closed", null);
      }
      return read.from(this);
    } catch (RocksDBException e) {
      throw RocksErrors.whileReading(what, directory, String.valueOf(e.getMessage()), e);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Throws when a flush or a compaction has failed. That is as fatal as a failed write: the disk is
   * not trusted any more. Called by the writer thread.
   */
  public void checkBackgroundErrors() throws IOException, RocksDBException {
    long errors = rocks.getLongProperty("rocksdb.background-errors");
    if (errors == 0) {
      return;
    }
    RocksDBException cause = backgroundError();
    String why =
        cause == null
            ? ", perhaps because the disk was full at the time"
            : " with " + cause.getMessage();
    String what = "RocksDB failed in the background" + why + ", see " + directory.resolve("LOG");
    boolean isFull = cause != null && RocksErrors.isDiskFull(cause);
    try {
      long left = Files.getFileStore(directory).getUsableSpace();
      what += ", bytes left on the disk: " + left;
      isFull |= left < DatabaseOptions.SPACE_TO_FLUSH;
    } catch (IOException unknown) {
      what += ", which cannot be inspected: " + unknown;
    }
    throw isFull ? new DiskFullException(what, cause) : new IOException(what, cause);
  }

  /**
   * Returns the cause of a failed flush or compaction, or null if it is unknown. RocksDB reveals
   * the cause only by failing a write, and not always, so this method tries an empty write.
   */
  private @Nullable RocksDBException backgroundError() {
    try (WriteBatch nothing = new WriteBatch()) {
      tryWriteWithoutSlowdown(nothing);
      return null;
    } catch (RocksDBException e) {
      return e;
    }
  }

  /** Deletes the tables that hold only keys of trimmed entries. Called by the reclaimer. */
  public void deleteTrimmedFiles(Trim trim) throws RocksDBException {
    deleteFiles(entries(), trim.logNumber(), trim.firstIndex());
    deleteFiles(offsets(), trim.logNumber(), trim.firstOffset());
  }

  private void deleteFiles(Family family, int logNumber, long before) throws RocksDBException {
    List<byte[]> range = List.of(Layout.key(logNumber, 0), Layout.key(logNumber, before));
    rocks.deleteFilesInRanges(family.handle(), range, false);
  }

  /**
   * About how many bytes the locations of trimmed entries still take up, in tables and in memory.
   * Called by the reclaimer.
   */
  public long trimmedBytes(Trim trim) {
    try (Slice from = new Slice(Layout.key(trim.logNumber(), 0));
        Slice to = new Slice(Layout.key(trim.logNumber(), trim.firstIndex()))) {
      return rocks
          .getApproximateSizes(
              entries().handle(),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  /**
   * Compacts the tables that hold both keys of trimmed entries and other keys. Called by the
   * reclaimer.
   */
  public void compactTrimmed(Trim trim, CompactRangeOptions compaction) throws RocksDBException {
    compact(entries(), trim.logNumber(), trim.firstIndex(), compaction);
    compact(offsets(), trim.logNumber(), trim.firstOffset(), compaction);
  }

  private void compact(Family family, int logNumber, long before, CompactRangeOptions compaction)
      throws RocksDBException {
    byte[] from = Layout.key(logNumber, 0);
    rocks.compactRange(family.handle(), from, Layout.key(logNumber, before), compaction);
  }

  /** Frees all native memory, after waiting for the reads in progress. */
  @Override
  public void close() {
    Lock lock = inUse.writeLock();
    lock.lock();
    try {
      closed = true;
      locationCache.clear();
      closeRocks();
      closeOptions();
    } finally {
      lock.unlock();
    }
  }

  private void closeOptions() {
    readOptions.close();
    persistedReadOptions.close();
    withoutWal.close();
    noSlowdown.close();
    flush.close();
    options.close();
  }
}
