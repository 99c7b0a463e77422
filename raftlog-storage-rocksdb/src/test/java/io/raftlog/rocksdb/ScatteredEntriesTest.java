package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.internal.wal.EntryCounter;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Counts the disk reads that a quiet log needs, and the entries that are written to save them. */
@Timeout(120)
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class ScatteredEntriesTest {
  private static final int FILE_BYTES = 4 << 20;
  private static final int BUSY_ENTRY_BYTES = 5000;

  /** Fills one file, together with as many entries of the busy log. */
  private static final int ROUNDS = 840;

  @TempDir Path directory;

  private RocksDbStorage open(long diskWarningBytes) {
    RocksDbStorage node =
        RocksDbStorage.builder(directory)
            .logFileBytes(FILE_BYTES)
            .diskReserveBytes(16 << 20)
            .diskWarningBytes(diskWarningBytes)
            .build();
    node.open("c", CrashImage.NODE);
    return node;
  }

  private RocksDbStorage open() {
    return open(32 << 20);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(10)).pollInterval(Duration.ofMillis(5));
  }

  private static void append(TestLog log, int bytes) {
    log.append(List.of(TestLog.entry(log.nextIndex(), 1, new byte[bytes])));
  }

  /** Alternates the entries of two logs, and finishes their file. */
  private static void interleave(TestLedger quiet, TestLog busy, int rounds) {
    for (int round = 0; round < rounds; round++) {
      quiet.append(1);
      append(busy, BUSY_ENTRY_BYTES);
    }
    finishFile(busy);
  }

  private static void finishFile(TestLog busy) {
    for (int bytes : List.of(FILE_BYTES, 1)) {
      append(busy, bytes);
      busy.awaitAll();
    }
  }

  /** Reads a whole log, and returns the number of read system calls for each entry. */
  private static double readsPerEntry(TestLedger ledger) throws IOException {
    long entries = ledger.log.nextIndex() - 1;
    long before = readCalls();
    ledger.assertEntries(entries);
    return (double) (readCalls() - before) / entries;
  }

  private static long readCalls() throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/thread-self/io")).get(2).substring("syscr: ".length()));
  }

  private static void awaitGathered(TestLedger ledger) {
    await().until(() -> isGathered(ledger));
  }

  private static boolean isGathered(TestLedger ledger) throws IOException {
    return readsPerEntry(ledger) < 0.05;
  }

  /**
   * Writes a new quiet log, and waits until it is gathered. Logs are gathered in the order of their
   * creation, so the reclaimer has then finished with all other logs.
   */
  private static void gatherNewLog(RocksDbStorage node, TestLog busy) {
    TestLedger last = new TestLedger(node, "last");
    interleave(last, busy, ROUNDS);
    awaitGathered(last);
  }

  private WalDirectory wal() {
    return new WalDirectory(directory.resolve("wal"));
  }

  /** Counts the entries in the files, including their old copies. */
  private long storedEntries() throws IOException {
    long entries = 0;
    for (Path file : wal().files()) {
      entries += EntryCounter.count(wal(), WalDirectory.number(file)).orElseThrow();
    }
    return entries;
  }

  /** Counts the entries that were ever written, after checking that no file was deleted. */
  private long writtenEntries() throws IOException {
    List<Path> files = wal().files();
    assertThat(files).hasSize((int) WalDirectory.number(files.get(files.size() - 1)));
    return storedEntries();
  }

  private long walBytes() throws IOException {
    return wal().files().stream().mapToLong(file -> file.toFile().length()).sum();
  }

  @Test
  void shouldGatherAQuietLogOnlyOnceEvenAfterARestart() throws IOException {
    long busyEntries;
    try (RocksDbStorage node = open()) {
      TestLedger quiet = new TestLedger(node, "quiet");
      TestLog busy = new TestLog(node, "busy");
      // Neither of these files has enough entries of the quiet log by itself.
      for (int file = 0; file < 2; file++) {
        interleave(quiet, busy, 200);
      }
      interleave(quiet, busy, ROUNDS);
      awaitGathered(quiet);
      finishFile(busy);
    }
    try (RocksDbStorage node = open()) {
      TestLog busy = new TestLog(node, "busy");
      gatherNewLog(node, busy);
      assertThat(readsPerEntry(new TestLedger(node, "quiet"))).isLessThan(0.05);
      busyEntries = busy.nextIndex() - 1;
    }

    long quietEntries = 400 + 2 * ROUNDS;
    assertThat(writtenEntries()).isEqualTo(busyEntries + 2 * quietEntries);
  }

  @Test
  void shouldKeepAQuietLogAfterACrashAtEachStepOfGatheringIt(@TempDir Path copies)
      throws IOException {
    List<CrashImage> images = new ArrayList<>();
    try (RocksDbStorage node = open()) {
      TestLedger quiet = new TestLedger(node, "quiet");
      TestLog busy = new TestLog(node, "busy");
      for (int round = 0; round < ROUNDS / 2; round++) {
        quiet.append(1);
        append(busy, BUSY_ENTRY_BYTES);
      }
      append(busy, FILE_BYTES);
      busy.awaitAll();
      WriterGate gate = new WriterGate(node);
      try {
        append(busy, 1);
        do {
          gate.step();
          await().until(() -> WriterGate.isReclaimerWaitingForWriter() || isGathered(quiet));
          images.add(CrashImage.of(directory, copies.resolve("step" + images.size())));
        } while (!isGathered(quiet));
      } finally {
        gate.open();
      }
    }
    assertThat(images).hasSizeGreaterThan(1);

    for (CrashImage image : images) {
      try (RocksDbStorage node = image.open()) {
        new TestLedger(node, "quiet").assertEntries(ROUNDS / 2);
        assertThat(new TestLog(node, "busy").nextIndex()).isEqualTo(ROUNDS / 2 + 3);
      }
    }
  }

  @Test
  void shouldNotGatherEqualLogs() throws IOException {
    int logs = 30;
    long busyEntries;
    try (RocksDbStorage node = open()) {
      List<TestLog> equal =
          IntStream.range(0, logs).mapToObj(i -> new TestLog(node, "equal-" + i)).toList();
      for (int round = 0; round < 300; round++) {
        equal.forEach(log -> append(log, 500));
      }
      equal.forEach(TestLog::awaitAll);
      TestLog busy = new TestLog(node, "busy");
      gatherNewLog(node, busy);
      busyEntries = busy.nextIndex() - 1;
    }

    assertThat(writtenEntries()).isEqualTo(logs * 300L + busyEntries + 2 * ROUNDS);
  }

  @Test
  void shouldWriteAtMostAQuarterMoreForManyQuietLogs() throws IOException {
    int logs = 10;
    int rounds = 600;
    int entryBytes = 1000;
    try (RocksDbStorage node = open()) {
      List<TestLog> quiet =
          IntStream.range(0, logs).mapToObj(i -> new TestLog(node, "quiet-" + i)).toList();
      TestLog busy = new TestLog(node, "busy");
      for (int round = 0; round < rounds; round++) {
        quiet.forEach(log -> append(log, entryBytes));
        append(busy, logs * entryBytes);
      }
      finishFile(busy);
      gatherNewLog(node, busy);
    }

    long appendedEntries = (logs + 1L) * rounds + 2 * ROUNDS + 4;
    long copiedBytes = (writtenEntries() - appendedEntries - ROUNDS) * entryBytes;
    assertThat(copiedBytes).isPositive().isLessThan((walBytes() - copiedBytes) / 4);
  }

  @Test
  void shouldNotGatherWhileDiskSpaceIsLow() throws IOException {
    try (RocksDbStorage node = open(1L << 60)) {
      TestLedger quiet = new TestLedger(node, "quiet");
      TestLog busy = new TestLog(node, "busy");
      interleave(quiet, busy, ROUNDS);
      // The reclaimer needs several passes and a flush to delete each superseded checkpoint's file.
      for (int i = 0; i < 3; i++) {
        quiet.checkpoint(Task.OWN_FILE_BYTES);
        quiet.log.awaitAll();
        List<Path> files = wal().files();
        busy.appendAndWait(busy.nextIndex(), busy.nextIndex(), 1);
        await().until(() -> !Files.exists(files.get(files.size() - 1)));
      }

      assertThat(readsPerEntry(quiet)).isGreaterThanOrEqualTo(1);
    }
  }

  @Test
  void shouldEraseBothCopiesOfGatheredEntries() throws IOException {
    try (RocksDbStorage node = open()) {
      TestLedger quiet = new TestLedger(node, "quiet");
      TestLog busy = new TestLog(node, "busy");
      interleave(quiet, busy, ROUNDS);
      awaitGathered(quiet);

      quiet.log.trimAndWait(ROUNDS + 1);
      node.eraseRemoved().join();

      assertThat(storedEntries()).isEqualTo(busy.nextIndex() - 1);
    }
  }
}
