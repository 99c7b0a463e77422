package io.raftlog.rocksdb;

import io.raftlog.NodeId;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.rocksdb.internal.wal.WalFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A copy of a data directory, taken while the storage is open and idle, to simulate a process
 * crash. Tests can corrupt and reopen the copy repeatedly.
 */
public final class CrashImage {
  public static final NodeId NODE = new NodeId("n1");

  final Path directory;

  private CrashImage(Path directory) {
    this.directory = directory;
  }

  /**
   * Copies a live directory. RocksDB's background threads may change files during the copy, so it
   * retries until no file has changed.
   */
  static CrashImage of(Path live, Path target) throws IOException {
    while (true) {
      try {
        Map<String, Long> before = sizes(live);
        DurableFiles.deleteRecursively(target);
        Files.createDirectories(target.resolve("rocksdb"));
        Files.createDirectories(target.resolve("wal"));
        for (String file : before.keySet()) {
          if (file.endsWith("LOCK")) {
            Files.createFile(target.resolve(file)); // empty, and unreadable on Windows while held
          } else {
            Files.copy(live.resolve(file), target.resolve(file));
          }
        }
        if (sizes(live).equals(before)) {
          return new CrashImage(target);
        }
      } catch (NoSuchFileException e) {
        // A file was deleted during the copy, so start over.
      }
    }
  }

  private static Map<String, Long> sizes(Path directory) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (Path folder : folders(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          if (Files.isRegularFile(file)) {
            sizes.put(directory.relativize(file).toString(), Files.size(file));
          }
        }
      } catch (NotDirectoryException | NoSuchFileException e) {
        if (folder.equals(directory)) {
          throw e;
        }
      }
    }
    return sizes;
  }

  private static List<Path> folders(Path directory) {
    return List.of(directory, directory.resolve("rocksdb"), directory.resolve("wal"));
  }

  /** Copies those of the given write-ahead log files that this image lacks. */
  void restoreMissing(List<Path> walFiles) throws IOException {
    for (Path file : walFiles) {
      Path target = directory.resolve("wal").resolve(file.getFileName());
      if (!DurableFiles.exists(target)) {
        Files.copy(file, target);
      }
    }
  }

  CrashImage copyTo(Path target) throws IOException {
    return of(directory, target);
  }

  /** Returns the path of RocksDB's manifest, which grows whenever a table file is completed. */
  static Path manifestOf(Path directory) throws IOException {
    Path rocks = directory.resolve("rocksdb");
    return rocks.resolve(Files.readString(rocks.resolve("CURRENT")).strip());
  }

  Path manifest() throws IOException {
    return manifestOf(directory);
  }

  Path rocks() {
    return directory.resolve("rocksdb");
  }

  /** Returns the write-ahead log files, oldest first. */
  List<Path> wals() throws IOException {
    Map<Long, Path> files = new TreeMap<>();
    for (Path file : new WalDirectory(directory.resolve("wal")).files()) {
      try (WalFile wal = WalFile.open(file)) {
        files.put(wal.header().fileNumber(), file);
      }
    }
    return List.copyOf(files.values());
  }

  Path lastWal() throws IOException {
    List<Path> wals = wals();
    return wals.get(wals.size() - 1);
  }

  byte[] lastWalBytes() throws IOException {
    return Files.readAllBytes(lastWal());
  }

  void writeLastWal(byte[] bytes) throws IOException {
    Files.write(lastWal(), bytes);
  }

  /** Flips one bit of the byte at {@code position}. */
  public static void flip(Path file, long position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) position] ^= 4;
    Files.write(file, bytes);
  }

  RocksDbStorage open() {
    RocksDbStorage node = RocksDbStorage.builder(directory).acceptCopiedDirectory(true).build();
    try {
      node.open("c", NODE);
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
    return node;
  }
}
