package io.raftlog.rocksdb;

import io.raftlog.rocksdb.files.DurableFiles;
import io.raftlog.rocksdb.wal.WalDirectory;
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

/** The published suite for storages. */
@Tag("slow")
class RocksDbStorageContractTest extends StorageContract {
  private int images;

  /** With small files, so that there are many. */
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
   * Copies files that are being written to, as a crash might have kept them:
   *
   * <ol>
   *   <li>The mark comes first, so that it does not promise more than the log has.
   *   <li>The database follows, as it was at one moment: nothing may be added to its manifest
   *       meanwhile, which says which tables there are. Tables are never written to again.
   *   <li>The write-ahead log comes last, so that it has everything that the database lacks, unless
   *       a file was deleted meanwhile that the copy of the database still needs. Its files are
   *       copied the newest first and each from its end: when a part of a record is in the copy,
   *       everything that was written before it is there too.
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
