package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the bytes, files and reads of a storage follow its entries, and not its age. The
 * storage has its default sizes. A day consists of a start, some appends, a checkpoint and a close.
 */
@Timeout(300)
@Tag("slow")
@Tag("full")
@EnabledOnOs(OS.LINUX)
class AgingTest {
  private static final int DAYS = 365;
  private static final int DAILY_ENTRIES = 100;
  private static final long MIB = 1 << 20;

  @TempDir Path directory;

  private RocksDbStorage open() {
    RocksDbStorage node =
        RocksDbStorage.builder(directory)
            .blockCacheBytes(MIB)
            .diskReserveBytes(64 * MIB)
            .diskWarningBytes(64 * MIB)
            .build();
    node.open("c", CrashImage.NODE);
    return node;
  }

  private List<File> files(String folder, String suffix) {
    return List.of(
        directory.resolve(folder).toFile().listFiles((parent, name) -> name.endsWith(suffix)));
  }

  private long bytes(String folder) {
    return files(folder, "").stream().mapToLong(File::length).sum();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(5));
  }

  /** Returns the bytes that this process has read, even if from the page cache. */
  private static long bytesReadByProcess() throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/self/io")).get(0).substring("rchar: ".length()));
  }

  /**
   * Waits for a period that includes a pass of the reclaimer, and in which almost nothing is read.
   */
  private static void awaitIdle() {
    long[] before = {0};
    await()
        .pollInterval(Duration.ofMillis(1200))
        .untilAsserted(
            () -> {
              long read = bytesReadByProcess() - before[0];
              before[0] += read;
              assertThat(read).as("bytes read while idle").isLessThan(32 << 10);
            });
  }

  private void awaitWalFollows(long entries) {
    long entryBytes = entries * (TestLedger.ENTRY_BYTES + 20);
    await()
        .untilAsserted(
            () -> {
              assertThat(bytes("wal")).isLessThan(entryBytes * 5 / 4 + 5 * MIB);
              assertThat(files("wal", "")).hasSizeLessThan((int) (10 + entryBytes / (2 * MIB)));
            });
  }

  /**
   * Most checkpoints are small to save time. Each week, two lie around the size for an own file.
   */
  private static int checkpointBytes(int day) {
    return switch (day % 7) {
      case DAYS % 7 -> Task.OWN_FILE_BYTES - 1000;
      case 4 -> Task.OWN_FILE_BYTES;
      default -> 100_000;
    };
  }

  @ParameterizedTest(name = "beside a queue: {0}")
  @ValueSource(booleans = {false, true})
  void shouldFollowTheEntriesOfAQuietLedgerThroughAYearOfDailyRestarts(boolean hasQueue) {
    for (int day = 1; day <= DAYS; day++) {
      try (RocksDbStorage node = open()) {
        TestLedger ledger = new TestLedger(node, "ledger");
        if (day % 30 == 0) {
          awaitWalFollows(ledger.log.stored.lastIndex());
        }
        ledger.append(DAILY_ENTRIES);
        if (hasQueue) {
          TestLedger queue = new TestLedger(node, "queue");
          queue.append(2 * DAILY_ENTRIES);
          queue.log.write(null, 0, List.of(), null, queue.log.nextIndex() - 10);
        }
        ledger.checkpoint(checkpointBytes(day));
      }
    }

    try (RocksDbStorage node = open()) {
      TestLedger ledger = new TestLedger(node, "ledger");
      awaitWalFollows(DAYS * DAILY_ENTRIES);
      awaitIdle();
      assertThat(bytes("rocksdb")).isLessThan(8 * MIB);
      assertThat(files("rocksdb", ".sst")).hasSizeLessThan(20);
      ledger.assertEntries(DAYS * DAILY_ENTRIES);
      ledger.assertCheckpoint(checkpointBytes(DAYS));
    }
  }

  @Test
  void shouldNotKeepSupersededCheckpointsInTheBlobFilesOfQuietLogs() {
    int logs = 10;
    int checkpointBytes = 500_000;
    try (RocksDbStorage node = open()) {
      List<TestLedger> active = new ArrayList<>();
      for (int i = 0; i < logs; i++) {
        active.add(new TestLedger(node, "ledger-" + i));
      }
      while (!active.isEmpty()) {
        active.forEach(ledger -> ledger.checkpoint(checkpointBytes));
        node.eraseRemoved().join(); // Flushes RocksDB.
        active.remove(0);
      }

      await()
          .untilAsserted(
              () -> {
                assertThat(bytes("rocksdb")).isLessThan((logs + 2L) * checkpointBytes);
                assertThat(files("rocksdb", ".blob")).hasSizeBetween(1, logs + 1);
              });
    }
  }

  @Test
  void shouldKeepALedgerInFewFilesWhenAQueueIsTrimmedDuringAppends() {
    try (RocksDbStorage node = open()) {
      TestLedger ledger = new TestLedger(node, "ledger");
      TestLog queue = new TestLog(node, "queue");
      for (int index = 1; index <= 20; index++) {
        ledger.append(10_000);
        queue.appendAndWait(List.of(TestLog.entry(index, 1, new byte[4 << 20])));
      }
      queue.trimAndWait(21);

      var erased = node.eraseRemoved();
      // Beside appends, an erasure rests seven times as long as it works, so wait for each step.
      while (!erased.isDone()) {
        var remaining = node.remainingErasureBytes();
        await()
            .until(
                () -> {
                  ledger.append(1);
                  return erased.isDone() || !node.remainingErasureBytes().equals(remaining);
                });
      }
      erased.join();

      await().untilAsserted(() -> assertThat(files("wal", "")).hasSizeLessThan(18));
      ledger.log.awaitAll();
      ledger.assertEntries(ledger.log.nextIndex() - 1);
    }
  }

  @Test
  void shouldNotMoveDenseFilesWhoseRareLargeEntriesEscapeSampling() {
    try (RocksDbStorage node = open()) {
      TestLedger ledger = new TestLedger(node, "ledger");
      ledger.append(100);
      ledger.log.append(List.of(TestLog.entry(101, 1, new byte[8 << 20])));
      ledger.append(2000);
      node.eraseRemoved().join(); // Finishes the file.

      awaitIdle();

      assertThat(directory.resolve("wal/000001.wal")).exists();
    }
  }
}
