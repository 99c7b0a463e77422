package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes a storage at each step, and corrupts each of its files, while it reclaims superseded
 * checkpoints or merges small files. No log is trimmed.
 */
@Timeout(180)
@Tag("slow")
@Tag("full")
class UntrimmedReclaimingTest {
  private static final int FILES = 9;
  private static final List<String> LOGS = List.of("first", "second", "third");

  @TempDir Path temp;

  private static RocksDbStorage open(Path directory) {
    RocksDbStorage node =
        RocksDbStorage.builder(directory)
            .acceptCopiedDirectory(true)
            .diskReserveBytes(64 << 20)
            .diskWarningBytes(64 << 20)
            .build();
    node.open("c", CrashImage.NODE);
    return node;
  }

  private static List<Path> walFiles(Path directory) throws IOException {
    return new WalDirectory(directory.resolve("wal")).files();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(2));
  }

  /**
   * Writes files with entries and a checkpoint of each log. The disk counts as low on space, so
   * that the storage merges nothing yet, and tolerates the waste of a whole file.
   */
  private Path writeFiles(int files, int entries, int checkpointBytes) {
    Path directory = temp.resolve("original");
    try (RocksDbStorage node =
        RocksDbStorage.builder(directory).diskWarningBytes(1L << 60).build()) {
      node.open("c", CrashImage.NODE);
      List<TestLedger> ledgers = LOGS.stream().map(id -> new TestLedger(node, id)).toList();
      for (int file = 0; file < files; file++) {
        appendFile(ledgers, entries, checkpointBytes);
        node.eraseRemoved().join(); // Finishes the file.
      }
      // A file without entries is deleted, and the erasure waits for the flush that this needs.
      ledgers.get(0).checkpoint(checkpointBytes);
      node.eraseRemoved().join();
    }
    return directory;
  }

  private static void appendFile(List<TestLedger> ledgers, int entries, int checkpointBytes) {
    for (TestLedger ledger : ledgers) {
      ledger.append(entries);
      ledger.checkpoint(checkpointBytes);
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"sparse files, 2, 10, 500000", "small files, 9, 1200, 10"})
  void shouldKeepEntriesAndCheckpointsAfterACrashAtEachStep(
      String name, int files, int entries, int checkpointBytes) throws IOException {
    Path directory = writeFiles(files - 1, entries, checkpointBytes);
    Path first = walFiles(directory).get(0);
    List<Path> images = new ArrayList<>();
    try (RocksDbStorage node = open(directory)) {
      appendFile(
          LOGS.stream().map(id -> new TestLedger(node, id)).toList(), entries, checkpointBytes);
      WriterGate gate = new WriterGate(node);
      var lastFileEnded = node.eraseRemoved();
      try {
        do {
          gate.step();
          await().until(() -> !Files.exists(first) || WriterGate.isReclaimerWaitingForWriter());
          images.add(CrashImage.of(directory, temp.resolve("step" + images.size())).directory);
        } while (Files.exists(first));
      } finally {
        gate.open();
      }
      lastFileEnded.join();
    }
    assertThat(images).as(name).hasSizeGreaterThan(LOGS.size());

    for (int step = 0; step < images.size(); step++) {
      // A crash can also undo the deletions since the previous step.
      for (Path undeleted : images.subList(Math.max(0, step - 1), step + 1)) {
        CrashImage copy = CrashImage.of(images.get(step), temp.resolve("recovered"));
        copy.restoreMissing(walFiles(undeleted));
        try (RocksDbStorage node = open(copy.directory)) {
          node.eraseRemoved().join();
          await().until(() -> !Files.exists(copy.directory.resolve("wal/000001.wal")));
          for (String id : LOGS) {
            TestLedger ledger = new TestLedger(node, id);
            ledger.assertEntries((long) files * entries);
            ledger.assertCheckpoint(checkpointBytes);
          }
        }
      }
    }
  }

  @ParameterizedTest(name = "checkpoints of {0} bytes")
  @ValueSource(ints = {10, 300_000})
  void shouldKeepACorruptEntryDetectableAndRepairableInEachFile(int checkpointBytes)
      throws IOException {
    int entries = 1200;
    Path original = writeFiles(FILES, entries, checkpointBytes);
    for (int file = 0; file < FILES; file++) {
      Path copy = CrashImage.of(original, temp.resolve("copy")).directory;
      List<Path> before = walFiles(copy);
      Path corrupt = before.get(file);
      long index = (long) file * entries + 7;
      String entry = new String(TestLedger.entry(index).array(), StandardCharsets.ISO_8859_1);
      CrashImage.flip(
          corrupt, Files.readString(corrupt, StandardCharsets.ISO_8859_1).indexOf(entry));

      try (RocksDbStorage node = open(copy)) {
        List<TestLedger> ledgers = LOGS.stream().map(id -> new TestLedger(node, id)).toList();
        await().until(() -> before.stream().filter(Files::exists).count() <= FILES / 2);

        LogStorage first = ledgers.get(0).log.storage;
        assertThat(corrupt).exists();
        assertThatThrownBy(() -> first.read(index, 0)).isInstanceOf(StorageException.class);
        first.repair(index, List.of(TestLedger.entry(index)));
        ledgers.forEach(ledger -> ledger.assertEntries((long) FILES * entries));
      }
    }
  }
}
