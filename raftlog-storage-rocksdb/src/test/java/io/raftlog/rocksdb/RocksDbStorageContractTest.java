package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.NodeStorage;
import io.raftlog.testkit.StorageContract;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** Runs the testkit's storage contract tests against the RocksDB storage. */
@Tag("slow")
class RocksDbStorageContractTest extends StorageContract {
  private int images;

  /** Uses small write-ahead log files, so that the tests span many files. */
  @Override
  protected NodeStorage storageAt(Path place) {
    return RocksDbStorage.builder(place).acceptCopiedDirectory(true).logFileBytes(1 << 20).build();
  }

  @Override
  protected Optional<NodeStorage> afterPowerFailure(Path place) {
    Path image = place.resolveSibling("image" + ++images);
    try {
      while (!tryCopy(place, image)) {
        DurableFiles.deleteRecursively(image);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(storageAt(image));
  }

  /**
   * Copies a directory that is being written to, in an order that yields a state that a crash could
   * have left. Returns false if a concurrent change invalidated the copy.
   *
   * <ol>
   *   <li>The durable mark is copied first, so it never names a record that the copied write-ahead
   *       log lacks.
   *   <li>RocksDB is copied next. Its table files are immutable, so the copy is consistent if the
   *       manifest that lists them has not grown in the meantime.
   *   <li>The write-ahead log is copied last, so it has everything that the RocksDB copy lacks,
   *       unless a file was deleted in the meantime. It is copied backwards from the end of the
   *       newest file. If the copy contains part of a record, it therefore also contains all
   *       earlier records.
   * </ol>
   */
  private static boolean tryCopy(Path place, Path image) throws IOException {
    try {
      for (String folder : List.of("rocksdb", "wal")) {
        Files.createDirectories(image.resolve(folder));
      }
      List<Path> wals = wals(place);
      for (String file : List.of("identity", "durable")) {
        Files.copy(place.resolve(file), image.resolve(file));
      }
      if (!tryCopyDatabase(place.resolve("rocksdb"), image.resolve("rocksdb"))) {
        return false;
      }
      for (Path wal : wals) {
        copyFromEnd(wal, image.resolve(place.relativize(wal)));
      }
      return wals(place).equals(wals);
    } catch (NoSuchFileException | FileNotFoundException gone) {
      return false;
    }
  }

  private static boolean tryCopyDatabase(Path rocks, Path image) throws IOException {
    String manifest = Files.readString(rocks.resolve("CURRENT")).strip();
    Files.copy(rocks.resolve("CURRENT"), image.resolve("CURRENT"));
    Files.copy(rocks.resolve(manifest), image.resolve(manifest));
    try (DirectoryStream<Path> tables = Files.newDirectoryStream(rocks, "*.sst")) {
      for (Path table : tables) {
        Files.copy(table, image.resolve(table.getFileName()));
      }
    }
    return Files.size(rocks.resolve(manifest)) == Files.size(image.resolve(manifest));
  }

  private static void copyFromEnd(Path file, Path target) throws IOException {
    int page = 4096;
    try (RandomAccessFile from = new RandomAccessFile(file.toFile(), "r");
        RandomAccessFile to = new RandomAccessFile(target.toFile(), "rw")) {
      byte[] bytes = new byte[page];
      for (long at = (from.length() - 1) / page * page; at >= 0; at -= page) {
        from.seek(at);
        int count = from.read(bytes);
        if (count < 0) {
          throw new NoSuchFileException(file + " was deleted, and is being freed");
        }
        to.seek(at);
        to.write(bytes, 0, count);
      }
    }
  }

  /** The files of the write-ahead log, the newest first. */
  private static List<Path> wals(Path place) throws IOException {
    List<Path> files = new ArrayList<>(new WalDirectory(place.resolve("wal")).files());
    Collections.reverse(files);
    return files;
  }
}
