package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.DatabaseOptions;
import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/**
 * Tests that a log fails to open if a write-ahead log file with its entries is missing or
 * truncated.
 */
class UsedFilesTest {
  private static final int LARGE = 100_000;

  @TempDir Path temp;

  /** Fills five files, each of which ends with a large entry of one log. */
  @BeforeEach
  void write() {
    try (RocksDbStorage node = RocksDbStorage.builder(live()).logFileBytes(1 << 20).build()) {
      node.open("c", CrashImage.NODE);
      TestLog large = new TestLog(node, "large");
      TestLog small = new TestLog(node, "small");
      byte[] bytes = new byte[LARGE];
      Arrays.fill(bytes, (byte) 1);
      for (int index = 1; index <= 50; index++) {
        if (index % 10 == 5) {
          small.appendAndWait(index / 10 + 1, index / 10 + 1, 1);
        }
        large.appendAndWait(List.of(TestLog.entry(index, 1, bytes)));
      }
    }
  }

  private Path live() {
    return temp.resolve("live");
  }

  private CrashImage image() throws IOException {
    return CrashImage.of(live(), temp.resolve("image"));
  }

  private static void openLogs(CrashImage image) {
    try (RocksDbStorage node = image.open()) {
      assertThat(new TestLog(node, "small").read(1)).hasSize(5);
      assertThat(new TestLog(node, "large").read(1)).hasSize(50);
    }
  }

  private static void assertRejected(CrashImage image) {
    assertThatThrownBy(() -> openLogs(image))
        .hasMessageNotContaining("/proc/")
        .isInstanceOfSatisfying(
            NodeStartException.class,
            e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(Reason.CORRUPTED));
  }

  @Test
  void shouldFailToOpenWhenAFileWithEntriesIsMissing() throws IOException {
    List<Path> files = image().wals();
    assertThat(files).hasSize(5);
    for (Path file : files) {
      CrashImage image = image();
      Files.delete(file);
      assertRejected(image);
    }
  }

  @Test
  void shouldFailToOpenWhenAFileIsTooShortForItsLastEntry() throws IOException {
    for (Path file : image().wals()) {
      CrashImage image = image();
      byte[] bytes = Files.readAllBytes(file);
      int end = bytes.length;
      while (bytes[end - 1] == 0) {
        end--;
      }
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(end - LARGE / 2);
      }
      assertRejected(image);
    }
    openLogs(image());
  }

  /**
   * A trimmed location reappears if RocksDB deletes the table with the trim's tombstone but keeps
   * an older table.
   */
  @Test
  void shouldIgnoreATrimmedEntryLocationThatReappears() throws Exception {
    // given
    try (RocksDbStorage node = RocksDbStorage.at(live())) {
      node.open("c", CrashImage.NODE);
      new TestLog(node, "large").trimAndWait(30);
      new TestLog(node, "small").trimAndWait(10);
    }
    CrashImage image = image();
    StorageSettings settings = new StorageSettings(image.directory, false, 1 << 20, 1 << 20, 256);
    try (Database database = Database.open(image.rocks(), new DatabaseOptions(settings));
        WriteBatch batch = new WriteBatch()) {
      byte[] gone = new byte[EntryLocation.BYTES];
      for (int log : List.of(1, 2)) {
        batch.put(database.entries().handle(), Layout.key(log, 2), gone);
      }
      database.apply(batch, database.appliedRecord());
      database.flush();
    }

    // when
    try (RocksDbStorage node = image.open()) {

      // then
      TestLog large = new TestLog(node, "large");
      TestLog small = new TestLog(node, "small");
      assertThat(large.read(30)).hasSize(21);
      assertThat(large.read(2)).isEmpty();
      assertThat(small.stored.lastIndex()).isEqualTo(9);
      assertThat(small.read(2)).isEmpty();
    }
  }
}
