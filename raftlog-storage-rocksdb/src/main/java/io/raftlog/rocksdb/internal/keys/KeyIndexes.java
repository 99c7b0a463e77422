package io.raftlog.rocksdb.internal.keys;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.FolderPermissions;
import io.raftlog.rocksdb.internal.files.HeldDirectory;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.ManifestCheck;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, drops and closes the key indexes of a storage, and bounds their write buffers. Each index
 * is a database in a subfolder of {@code keys}, so older releases ignore it, and its failure stops
 * no log. Thread-safe: a lock serializes opening, dropping and closing.
 *
 * <p>The application may keep its own files in {@code keys}. This class therefore deletes only
 * subfolders that have the name of an index, and never {@code keys} itself.
 *
 * <p>All indexes share a second block cache of {@code blockCacheBytes}. When their write buffers
 * together exceed {@link #MAX_BUFFERED_ROWS}, the largest buffer is flushed.
 *
 * <p>An index is deleted with its log, when the log starts without {@code indexKeys}, and when the
 * directory is formatted.
 */
public final class KeyIndexes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndexes.class);
  private static final String FOLDER = "keys";

  /** Matches the names that {@link #pathOf} generates. */
  private static final Pattern INDEX_NAME = Pattern.compile("log-([a-z0-9-]|_[0-9a-f]{2})+");

  /** The maximum number of rows in the write buffers of all indexes: about 16 MiB. */
  static final long MAX_BUFFERED_ROWS = 262_144;

  private final String node;
  private final StorageSettings settings;
  private final Path folder;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, KeyDatabase> open = new ConcurrentHashMap<>();

  /** Null until the first index is opened, so that a node without indexes allocates nothing. */
  private @Nullable KeyOptions options;

  private boolean isClosed;

  /**
   * Creates the indexes of a storage. Touches no file.
   *
   * @param held the data directory, reached through the {@link HeldDirectory}
   */
  public KeyIndexes(String node, StorageSettings settings, Path held) {
    this.node = node;
    this.settings = settings;
    this.folder = held.resolve(FOLDER);
  }

  /** Returns the folder that holds all key indexes of a data directory. */
  public static Path folder(Path dataDirectory) {
    return dataDirectory.resolve(FOLDER);
  }

  /**
   * Deletes all indexes of a directory that is being formatted. A failure is only logged, because
   * an index that remains is checked against its log before it is used.
   */
  public static void deleteAll(String node, Path dataDirectory) {
    Path folder = folder(dataDirectory);
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (Stream<Path> paths = Files.list(folder)) {
      for (Path path : paths.toList()) {
        if (INDEX_NAME.matcher(path.getFileName().toString()).matches()) {
          deleteIndex(path);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("node={} could not remove its old key indexes path={}", node, dataDirectory, e);
    }
  }

  /** Deletes the folder of an index. Keeps a regular file, which belongs to the application. */
  private static void deleteIndex(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      // Without this file, the remains of an interrupted deletion cannot be opened.
      Files.deleteIfExists(path.resolve("CURRENT"));
      DurableFiles.deleteRecursively(path);
    }
  }

  /** Opens or creates a log's index. An index with another formation id is replaced. */
  public KeyIndex open(String logId, UUID formation) {
    lock.lock();
    try {
      checkOpen();
      Path path = pathOf(logId);
      flushAndClose(logId);
      if (Files.exists(path)) {
        ManifestCheck.run(path);
        KeyDatabase stored = openDatabase(logId, formation, path);
        if (stored.tryLoad()) {
          return stored;
        }
        drop(logId);
      }
      if (!Files.isDirectory(folder)) {
        Files.createDirectory(folder);
        FolderPermissions.closeToOthers(folder);
      }
      return openDatabase(logId, formation, path);
    } catch (NodeStartException e) {
      // The exception's advice is about the node's own data, so it is not passed on.
      throw StorageException.corrupted(
          "the manifest of the key index of log " + logId + " is missing or corrupt", null);
    } catch (IOException | RocksDBException e) {
      throw failure("open", logId, e);
    } finally {
      lock.unlock();
    }
  }

  private KeyDatabase openDatabase(String logId, UUID formation, Path path)
      throws RocksDBException {
    if (options == null) {
      options = new KeyOptions(settings);
    }
    KeyOptions shared = options;
    RocksDB rocks = RocksDB.open(shared.database, path.toString());
    KeyDatabase index =
        new KeyDatabase(
            logId, formation, settings.directory(), rocks, shared, () -> limitBuffers(shared));
    open.put(logId, index);
    return index;
  }

  /**
   * Flushes the largest write buffer if all buffers together are too large. RocksDB's own
   * WriteBufferManager flushes the database that is being written instead. Once idle indexes have
   * filled its budget, a busy index would write a tiny table for each batch.
   */
  private void limitBuffers(KeyOptions shared) {
    if (bufferedRows() > MAX_BUFFERED_ROWS) {
      open.values().stream()
          .max(Comparator.comparingLong(KeyDatabase::bufferedRows))
          .ifPresent(largest -> tryFlush(largest, shared.startFlush));
    }
  }

  /** Frees the memory that the indexes keep between lookups. Never waits for an index. */
  public void releaseIdleMemory() {
    open.values().forEach(KeyDatabase::tryReleaseIdleMemory);
  }

  long bufferedRows() {
    return open.values().stream().mapToLong(KeyDatabase::bufferedRows).sum();
  }

  /** A failed flush loses nothing that cannot be rebuilt, and fails the index's next write. */
  private void tryFlush(KeyDatabase index, FlushOptions how) {
    try {
      index.flush(how);
    } catch (StorageException e) {
      LOG.debug("node={} could not flush a key index", node, e);
    }
  }

  /** Closes and deletes a log's index. Without an index, this costs one file lookup. */
  public void drop(String logId) {
    lock.lock();
    try {
      checkOpen();
      KeyDatabase index = open.remove(logId);
      if (index != null) {
        index.close();
      }
      deleteIndex(pathOf(logId));
    } catch (IOException | UncheckedIOException e) {
      throw failure("remove", logId, e);
    } finally {
      lock.unlock();
    }
  }

  /** Escapes the name, because log names may be dots, or may differ only in case. */
  private Path pathOf(String logId) {
    StringBuilder name = new StringBuilder("log-");
    for (byte b : logId.getBytes(StandardCharsets.UTF_8)) {
      if ((b >= 'a' && b <= 'z') || (b >= '0' && b <= '9') || b == '-') {
        name.append((char) b);
      } else {
        name.append('_').append(HexFormat.of().toHexDigits(b));
      }
    }
    return folder.resolve(name.toString());
  }

  private void checkOpen() {
    if (isClosed) {
      throw new StorageException("the storage in " + settings.directory() + " is closed", null);
    }
  }

  private static StorageException failure(String action, String logId, Exception e) {
    return new StorageException(
        "cannot %s the key index of log %s: %s".formatted(action, logId, e), e);
  }

  private void flushAndClose(String logId) {
    KeyDatabase index = open.remove(logId);
    if (index != null && options != null) {
      tryFlush(index, options.awaitFlush);
      index.close();
    }
  }

  /** Flushes and closes all indexes, so that the next start need not index their records again. */
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      open.keySet().forEach(this::flushAndClose);
      if (options != null) {
        options.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
