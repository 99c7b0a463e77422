package io.raftlog.rocksdb.internal.wal;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.FolderPermissions;
import io.raftlog.rocksdb.internal.files.GradualDeletion;
import io.raftlog.rocksdb.internal.files.HeldDirectory;
import io.raftlog.rocksdb.internal.files.IdleHandles;
import io.raftlog.rocksdb.internal.files.UserPaths;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files of the write-ahead log. A file's name is its number. Thread-safe. */
public final class WalDirectory {
  /** The name suffix of a file that is being created. */
  static final String UNFINISHED = ".new";

  private static final Pattern NAME = Pattern.compile("(\\d{1,18})\\.wal");

  /** The maximum number of file descriptors that stay open between reads. */
  static final int MAX_IDLE_FILES = 32;

  private final IdleHandles<RandomAccessFile> readFiles;
  private final Path name;
  private final Path held;

  /** The path by which files are reached: {@code name} or {@code held}. */
  private final Path path;

  public WalDirectory(Path path) {
    this(path, path);
  }

  /**
   * Creates a directory whose files are accessed through {@code name}; {@link #held()} returns a
   * view that uses the path {@code held} instead.
   *
   * @param name the directory's path
   * @param held the same directory, reached through the {@link HeldDirectory}
   */
  public WalDirectory(Path name, Path held) {
    this(name, held, name, 0);
  }

  private WalDirectory(Path name, Path held, Path path, int maxIdleFiles) {
    this.readFiles = new IdleHandles<>(maxIdleFiles);
    this.name = name;
    this.held = held;
    this.path = path;
  }

  /**
   * Returns a view that accesses files through the {@link HeldDirectory}, so that a running storage
   * never touches another directory created at the same path.
   */
  public WalDirectory held() {
    return new WalDirectory(name, held, held, MAX_IDLE_FILES);
  }

  /** The files that {@link EntryReader}s have left open. Only a {@link #held} view keeps any. */
  IdleHandles<RandomAccessFile> readFiles() {
    return readFiles;
  }

  /** Closes the files that readers have left open, so that the next read opens them by name. */
  public void closeIdleFiles() {
    readFiles.clear();
  }

  /** Closes the files that readers have left open, and keeps no file open from now on. */
  public void stopKeepingFiles() {
    readFiles.close();
  }

  /**
   * Deletes a file with {@link GradualDeletion}, after closing its idle descriptors. Only a read
   * that is in progress can still have the file open, and that read closes the file when it ends. A
   * running storage must delete its files through this method: an open file keeps its bytes on the
   * disk, and Windows cannot delete it.
   */
  public void delete(long number, long stepBytes) throws IOException {
    readFiles.delete(number, () -> GradualDeletion.delete(file(number), stepBytes));
  }

  /** Replaces the {@link HeldDirectory} path in a message by the path that the operator knows. */
  public String readable(String message) {
    return userPaths().in(message);
  }

  /** The translation for failures that leave the storage. */
  public UserPaths userPaths() {
    return new UserPaths(name.resolveSibling(""));
  }

  /** Creates the directory, with a log that has no record. */
  public static void format(Path path, UUID incarnation) throws IOException {
    DurableFiles.createDirectories(path);
    FolderPermissions.closeToOthers(path);
    WalFile.create(new WalDirectory(path).file(1), new WalHeader(incarnation, 1, 1)).close();
  }

  /**
   * Syncs the directory, so that the creation and deletion of its files are durable, even if an
   * earlier process made these changes.
   */
  public void sync() throws IOException {
    if (DurableFiles.exists(path)) {
      DurableFiles.syncDirectory(path);
    }
  }

  Path path() {
    return path;
  }

  /** The path of the file with a number, whether the file exists or not. */
  public Path file(long number) {
    // Every read calls this, and String.format would be a tenth of the cost of reading one entry.
    String digits = Long.toString(number);
    return path.resolve("0".repeat(Math.max(0, 6 - digits.length())) + digits + ".wal");
  }

  /** The log's files, in the order of their numbers. */
  public List<Path> files() throws IOException {
    if (!DurableFiles.exists(path)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> number(file) > 0)
          .sorted(Comparator.comparingLong(WalDirectory::number))
          .toList();
    }
  }

  /**
   * Returns the number of the file that holds a record, or will hold it: the last file whose first
   * record is not after {@code record}. All files from that file to {@code lastFile} must exist,
   * which is the case if RocksDB has not flushed the record yet.
   */
  public long fileOf(long record, long lastFile) throws IOException {
    for (long number = lastFile; ; number--) {
      try (WalFile file = WalFile.open(file(number))) {
        if (file.header().firstRecord() <= record) {
          return number;
        }
      }
    }
  }

  /** Returns the position after a file's first record, or 0 if it cannot be determined. */
  public long firstRecordEnd(long number) {
    try (WalFile file = WalFile.openReadOnly(file(number))) {
      return file.firstRecordEnd();
    } catch (IOException | NodeStartException e) {
      return 0;
    }
  }

  /** A file's number, or 0 when the file does not belong to the log. */
  public static long number(Path file) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    return name.matches() ? Long.parseLong(name.group(1)) : 0;
  }
}
