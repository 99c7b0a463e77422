package io.raftlog.rocksdb;

import io.raftlog.NodeId;
import io.raftlog.rocksdb.internal.files.DirectoryIdentity;
import io.raftlog.rocksdb.internal.files.DirectoryLock;
import io.raftlog.rocksdb.internal.files.DiskGauge;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.FileDescriptors;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.DowngradeCheck;
import io.raftlog.rocksdb.internal.index.ManifestCheck;
import io.raftlog.rocksdb.internal.index.NativeLibrary;
import io.raftlog.rocksdb.internal.index.RocksErrors;
import io.raftlog.rocksdb.internal.wal.DurableMark;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.rocksdb.internal.wal.WalRecovery;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/**
 * Provides read-only access to the data directory of a stopped node, or to a copy of it. No node
 * can start on the directory while it is open. Not thread-safe.
 *
 * <p>RocksDB has to write in order to recover. So the index, {@code rocksdb/}, is copied to {@code
 * java.io.tmpdir}. The entries are read in place.
 *
 * <p>Opening performs the same checks as the start of a node, without writing to the directory.
 */
public final class StoppedDirectory implements Closeable {
  private final Deque<Closeable> opened;
  private final DirectoryIdentity identity;
  private final WalDirectory files;
  private final Database database;
  private final DiskGauge gauge;

  private StoppedDirectory(Path path, Deque<Closeable> opened)
      throws IOException, RocksDBException {
    this.opened = opened;
    DirectoryLock.share(path, opened::push);
    StorageSettings settings =
        new StorageSettings(
            path,
            false,
            RocksDbStorage.Builder.DEFAULT_LOG_FILE_BYTES,
            RocksDbStorage.Builder.DEFAULT_BLOCK_CACHE_BYTES,
            RocksDbStorage.Builder.DEFAULT_MAX_OPEN_FILES);
    StorageDirectory directory = new StorageDirectory(settings);
    identity = directory.readIdentity();
    files = new WalDirectory(directory.wal());
    gauge = new DiskGauge(identity.nodeId(), settings, path.toFile());
    NativeLibrary.load(path);
    ManifestCheck.run(directory.rocks());
    Path index = temporaryCopy(directory.rocks(), opened);
    database = DowngradeCheck.open(directory.rocks(), index, settings);
    opened.push(database::close);
    OpenStorage.check(database, directory.rocks(), identity.incarnation());
    try (DurableMark mark = DurableMark.openReadOnly(directory.durableMark());
        WalReplay replay = new WalReplay(database)) {
      if (mark == null) {
        throw directory.unreadableMarkException();
      }
      WalRecovery.inspect(
          identity.nodeId(),
          files,
          identity.incarnation(),
          database.appliedRecord(),
          mark.record(),
          replay);
    }
  }

  /**
   * Opens a directory, and runs the same corruption checks as a node's startup. Blocks.
   *
   * @param path a node's data directory
   * @return the open directory
   * @throws IOException when it is not a data directory or cannot be read, or the index cannot be
   *     copied
   * @throws io.raftlog.NodeStartException when it is in use, corrupted, or of a newer format
   */
  public static StoppedDirectory open(Path path) throws IOException {
    if (!DurableFiles.exists(path.resolve("identity"))) {
      throw new IOException(
          path + " is not a node's data directory: it has no file named identity");
    }
    Deque<Closeable> opened = new ArrayDeque<>();
    StoppedDirectory directory = null;
    try {
      directory = new StoppedDirectory(path, opened);
      return directory;
    } catch (RocksDBException e) {
      throw RocksErrors.whileOpening(path, e);
    } finally {
      if (directory == null) {
        closeAll(opened);
      }
    }
  }

  private static Path temporaryCopy(Path index, Deque<Closeable> opened) throws IOException {
    Path copy = Files.createTempDirectory("raftlog-index");
    opened.push(() -> DurableFiles.deleteRecursively(copy));
    try (Stream<Path> files = Files.list(index)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // Copy through a stream, so that the copy of a read-only file is writable.
        try (InputStream bytes = Files.newInputStream(file)) {
          Files.copy(bytes, copy.resolve(file.getFileName()));
        }
      }
    }
    return copy;
  }

  /**
   * Returns the cluster to which the directory belongs.
   *
   * @return its name
   */
  public String clusterId() {
    return identity.clusterId();
  }

  /**
   * Returns the node to which the directory belongs.
   *
   * @return its id
   */
  public NodeId nodeId() {
    return new NodeId(identity.nodeId());
  }

  /**
   * Lists the stored logs.
   *
   * @return the ids under which the logs are stored
   */
  public Set<String> logIds() {
    Set<String> ids =
        new TreeSet<>(database.read("the names of the logs", LogRegistry::numbers).keySet());
    ids.remove(LogRegistry.DELETED);
    return ids;
  }

  /**
   * Opens a log for reading. Its {@code write} and {@code repair} throw.
   *
   * @param logId one of {@link #logIds}
   * @return the log, valid until {@link #close}
   * @throws StorageException when there is no such log, or it is corrupted
   */
  public LogStorage log(String logId) {
    int number =
        database
            .read("log " + logId, db -> LogRegistry.numberOf(db, logId))
            .orElseThrow(() -> new StorageException("there is no log " + logId, null));
    RecoveredLog recovered =
        database.read("log " + logId, db -> RecoveredLog.of(db, number, files));
    return new ReadOnlyLog(
        new RocksDbLog(
            logId,
            number,
            database,
            files,
            new FileDescriptors(identity.nodeId()),
            task -> {},
            new NoWrites(),
            recovered,
            new LogWriter(number, database, trim -> {}, from -> {}),
            gauge,
            new RunningRepairs()));
  }

  /** Deletes the copy of the index, and releases the lock. May be called more than once. */
  @Override
  public void close() throws IOException {
    closeAll(opened);
  }

  private static void closeAll(Deque<Closeable> opened) throws IOException {
    if (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } finally {
        closeAll(opened);
      }
    }
  }

  private record ReadOnlyLog(LogStorage log) implements LogStorage {
    @Override
    public StoredState storedState() {
      return log.storedState();
    }

    @Override
    public void write(StorageWrite write) {
      throw new UnsupportedOperationException("a stopped directory is read-only");
    }

    @Override
    public List<ByteBuffer> read(long fromIndex, int maxBytes) {
      return log.read(fromIndex, maxBytes);
    }

    @Override
    public long indexOf(long offset) {
      return log.indexOf(offset);
    }
  }

  private static final class NoWrites implements StorageListener {
    @Override
    public void onDurable(long writeId) {}

    @Override
    public void onFailure(long writeId, Throwable cause) {}
  }
}
