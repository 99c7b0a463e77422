package io.raftlog.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the erasure on request. A large log, the ledger, shares each file with a small log of
 * secrets, so that automatic reclaiming never erases a secret.
 */
@Timeout(180)
class EraserTest {
  private static final int FILE_BYTES = 1 << 20;
  private static final int LEDGER_ENTRY_BYTES = 10_000;

  /** A round appends one secret, and this many ledger entries: about a quarter of a file. */
  private static final int ROUND_ENTRIES = 25;

  @TempDir Path temp;
  private Path directory;

  /** An open storage with both logs. */
  private record Node(RocksDbStorage storage, TestLog ledger, TestLog secrets)
      implements AutoCloseable {
    void appendRounds(int rounds) {
      for (int round = 0; round < rounds; round++) {
        long index = secrets.nextIndex();
        secrets.append(List.of(new StoredEntry(index, 1, index - 1, 1, secret(index))));
        ledger.appendAndWait(
            LongStream.range(ledger.nextIndex(), ledger.nextIndex() + ROUND_ENTRIES)
                .mapToObj(next -> new StoredEntry(next, 1, next - 1, 1, ledgerEntry(next)))
                .toList());
      }
    }

    void trimSecrets() {
      secrets.trimAndWait(secrets.nextIndex());
    }

    void erase() {
      storage.eraseRemoved().join();
    }

    void assertLedger(int rounds) {
      List<ByteBuffer> expected =
          LongStream.rangeClosed(1, (long) rounds * ROUND_ENTRIES)
              .mapToObj(EraserTest::ledgerEntry)
              .toList();
      assertThat(ledger.storage.read(1, Integer.MAX_VALUE)).isEqualTo(expected);
    }

    @Override
    public void close() {
      storage.close();
    }
  }

  @BeforeEach
  void chooseDirectory() {
    directory = temp.resolve("n1");
  }

  private Node open() {
    return open(RocksDbStorage.builder(directory));
  }

  private static Node open(RocksDbStorage.Builder builder) {
    RocksDbStorage storage = builder.logFileBytes(FILE_BYTES).acceptCopiedDirectory(true).build();
    storage.open("c", CrashImage.NODE);
    return new Node(storage, new TestLog(storage, "ledger"), new TestLog(storage, "secrets"));
  }

  private static ByteBuffer randomBytes(int length, long seed) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static ByteBuffer ledgerEntry(long index) {
    return randomBytes(LEDGER_ENTRY_BYTES, index);
  }

  private static ByteBuffer secret(long index) {
    return randomBytes(100, -index);
  }

  /** Counts the secrets with an index up to {@code lastIndex} that are in any file. */
  private static int secretsIn(Path directory, long lastIndex) throws IOException {
    return Markers.countFound(
        directory,
        LongStream.rangeClosed(1, lastIndex).mapToObj(i -> Markers.of(secret(i))).toList());
  }

  private static List<Path> walFiles(Path directory) throws IOException {
    return new WalDirectory(directory.resolve("wal")).files();
  }

  private static StorageException failureOf(CompletableFuture<Void> erasure) {
    Throwable thrown = catchThrowable(erasure::join);
    assertThat(thrown).hasCauseInstanceOf(StorageException.class);
    return (StorageException) thrown.getCause();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(2))
        .until(condition);
  }

  private static CompletableFuture<Void> inThread(Runnable work) {
    return CompletableFuture.runAsync(work, task -> new Thread(task).start());
  }

  @Test
  void shouldEraseTrimmedEntriesEvenIfTheTrimIsNotDurableYet() throws IOException {
    try (Node node = open()) {
      node.appendRounds(14);
      assertThat(secretsIn(directory, 14)).isEqualTo(14);

      node.secrets.write(null, 0, List.of(), null, 14);
      node.erase();

      assertThat(secretsIn(directory, 13)).isZero();
      assertThat(node.storage.remainingErasureBytes()).isEmpty();
    }
    try (Node node = open()) {
      node.assertLedger(14);
      assertThat(node.secrets.storage.read(14, 0)).containsExactly(secret(14));
    }
  }

  @Test
  void shouldEraseADeletedLog() throws IOException {
    try (Node node = open()) {
      node.appendRounds(6);
      node.storage.deleteLog("secrets");
      assertThat(secretsIn(directory, 6)).isEqualTo(6);

      node.erase();

      assertThat(secretsIn(directory, 6)).isZero();
      node.assertLedger(6);
    }
  }

  @Test
  void shouldEraseReplacedEntriesEvenIfNoLogWasEverTrimmed() throws IOException {
    try (Node node = open()) {
      node.appendRounds(6);
      node.secrets.truncateAndWait(1, TestLog.entries(1, 6, 2));
      assertThat(secretsIn(directory, 6)).isEqualTo(6);

      node.erase();

      assertThat(secretsIn(directory, 6)).isZero();
      assertThat(node.secrets.read(1)).hasSize(6);
      node.assertLedger(6);
    }
  }

  @Test
  void shouldEraseTheOldCopyOfAMovedEntry() throws IOException {
    Path first = directory.resolve("wal/000001.wal");
    try (Node node = open()) {
      node.appendRounds(3);
      node.secrets.trimAndWait(2);
    }
    byte[] beforeTheMove = Files.readAllBytes(first);
    try (Node node = open()) {
      node.erase();
    }
    Files.write(first, beforeTheMove);

    try (Node node = open()) {
      node.trimSecrets();
      node.erase();

      assertThat(secretsIn(directory, 3)).isZero();
      node.assertLedger(3);
    }
  }

  @Test
  void shouldEraseTheRemainsOfATornWrite() throws IOException {
    try (Node node = open()) {
      node.appendRounds(1);
    }
    try (RandomAccessFile file = new RandomAccessFile(walFiles(directory).get(0).toFile(), "rw")) {
      file.seek(FILE_BYTES - 1000);
      file.write(secret(2).array());
    }

    try (Node node = open()) {
      assertThat(secretsIn(directory, 2)).isEqualTo(2);
      node.erase();

      assertThat(Markers.countFound(directory, List.of(Markers.of(secret(2))))).isZero();
      assertThat(node.secrets.storage.read(1, 0)).containsExactly(secret(1));
      node.assertLedger(1);
    }
  }

  @Test
  void shouldCopyOnlyNewEntriesAfterARestart() throws IOException {
    try (Node node = open()) {
      node.appendRounds(40);
      node.trimSecrets();
      node.erase();
    }
    try (Node node = open()) {
      node.appendRounds(12);
      node.trimSecrets();
      final List<Path> before = walFiles(directory);

      node.erase();

      List<Path> after = walFiles(directory);
      long writtenBytes =
          after.stream()
              .filter(file -> !before.contains(file))
              .mapToLong(file -> file.toFile().length())
              .sum();
      long appendedBytes = 12L * ROUND_ENTRIES * LEDGER_ENTRY_BYTES;
      assertThat(writtenBytes).isBetween(appendedBytes, appendedBytes * 12 / 10 + FILE_BYTES);
      assertThat(secretsIn(directory, 52)).isZero();
      node.assertLedger(52);
    }
  }

  @Test
  void shouldKeepFilesWithoutRemovedEntries() throws IOException {
    try (Node node = open()) {
      node.appendRounds(10);
      List<Path> before = walFiles(directory);

      node.erase();

      assertThat(walFiles(directory)).containsAll(before);
    }
  }

  @Test
  void shouldFailOnACorruptLiveEntryUntilItIsRepaired() throws IOException {
    try (Node node = open()) {
      node.appendRounds(6);
      node.trimSecrets();
      CrashImage.flip(walFiles(directory).get(0), 9000);

      StorageException failure = failureOf(node.storage.eraseRemoved());

      assertThat(failure.isCorruption()).isTrue();
      assertThat(failure).hasMessageContainingAll("000001.wal", "repaired");
      node.ledger.storage.repair(1, List.of(ledgerEntry(1)));
      node.erase();
      assertThat(secretsIn(directory, 6)).isZero();
      node.assertLedger(6);
    }
  }

  @Test
  void shouldEraseATrimmedEntryThatIsCorrupt() throws IOException {
    try (Node node = open()) {
      node.appendRounds(6);
      node.trimSecrets();
      Path first = walFiles(directory).get(0);
      String marker = new String(Markers.of(secret(1)), ISO_8859_1);
      CrashImage.flip(first, Files.readString(first, ISO_8859_1).indexOf(marker) + 50);
      assertThat(secretsIn(directory, 6)).isEqualTo(6);

      node.erase();

      assertThat(secretsIn(directory, 6)).isZero();
      node.assertLedger(6);
    }
  }

  @Test
  void shouldRejectAnErasureOnAFullDisk() {
    try (Node node = open(RocksDbStorage.builder(directory).diskReserveBytes(1L << 60))) {
      node.appendRounds(1);
      node.trimSecrets();

      assertThat(failureOf(node.storage.eraseRemoved())).hasMessageContaining("free disk space");

      node.appendRounds(1);
      node.assertLedger(2);
    }
  }

  @Test
  void shouldFailWhileCorruptFilesAreSetAside() throws IOException {
    try (Node node = open()) {
      Path damaged = Files.createDirectory(directory.resolve("damaged"));

      assertThat(failureOf(node.storage.eraseRemoved()))
          .hasMessageContainingAll(damaged.toString(), "delete it");

      Files.delete(damaged);
      node.erase();
    }
  }

  @Test
  @Tag("slow")
  void shouldFailWhileAFileCannotBeDeleted() throws IOException {
    try (Node node = open()) {
      node.appendRounds(1);
      node.trimSecrets();
      node.erase();
      // Not even root can delete a folder that is not empty.
      Path undeletable = Files.createDirectory(directory.resolve("wal/000001.wal"));
      Path content = Files.createFile(undeletable.resolve("content"));

      assertThat(failureOf(node.storage.eraseRemoved()))
          .hasMessageContaining(undeletable + " cannot be deleted");

      Files.delete(content);
      node.erase();
      assertThat(undeletable).doesNotExist();
    }
  }

  @Test
  void shouldFailWhenTheStorageHasFailed() throws IOException {
    try (Node node = open()) {
      node.appendRounds(1);
      Files.createDirectory(directory.resolve("wal/000002.wal.new"));

      assertThat(failureOf(node.storage.eraseRemoved())).hasMessageContaining("restart the node");
    }
  }

  /** The entries of a repair that stalls after it has looked up their locations. */
  private static final class StalledEntries extends AbstractList<ByteBuffer> {
    final CompletableFuture<Void> stalled = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();

    @Override
    public Stream<ByteBuffer> stream() {
      return Stream.of(get(0));
    }

    @Override
    public ByteBuffer get(int index) {
      return secret(1);
    }

    @Override
    public int size() {
      stalled.complete(null);
      released.join();
      return 1;
    }
  }

  @Test
  void shouldEraseAnEntryThatAStalledRepairWritesBack() throws IOException {
    try (Node node = open()) {
      node.appendRounds(5);
      StalledEntries entries = new StalledEntries();
      final CompletableFuture<Void> repair =
          inThread(() -> node.secrets.storage.repair(1, entries));
      entries.stalled.join();
      node.trimSecrets();
      node.ledger.trimAndWait(node.ledger.nextIndex());

      CompletableFuture<Void> erased = node.storage.eraseRemoved();
      await(() -> secretsIn(directory, 5) == 0);
      node.appendRounds(1);
      assertThat(catchThrowable(() -> erased.get(200, TimeUnit.MILLISECONDS)))
          .isInstanceOf(TimeoutException.class);
      entries.released.complete(null);
      repair.join();
      erased.join();

      assertThat(secretsIn(directory, 5)).isZero();
      node.secrets.storage.repair(1, List.of(secret(1)));
      assertThat(secretsIn(directory, 5)).isZero();
    }
  }

  @Test
  void shouldKeepLiveEntriesThatARepairRestoredInALostFile() throws IOException {
    try (Node node = open()) {
      node.appendRounds(1);
      node.trimSecrets();
      node.erase();
      node.erase();
      List<Path> files = walFiles(directory);
      Files.delete(files.get(0));
      node.ledger.storage.repair(
          1, LongStream.rangeClosed(1, ROUND_ENTRIES).mapToObj(EraserTest::ledgerEntry).toList());

      node.erase();

      node.assertLedger(1);
    }
  }

  @Test
  void shouldFailRunningWaitingAndLaterRequestsOnClose() {
    StalledEntries entries = new StalledEntries();
    Node node = open();
    node.appendRounds(1);
    final CompletableFuture<Void> repair = inThread(() -> node.secrets.storage.repair(1, entries));
    entries.stalled.join();
    CompletableFuture<Void> running = node.storage.eraseRemoved();
    await(() -> Files.exists(directory.resolve("wal/000002.wal")));
    CompletableFuture<Void> waiting = node.storage.eraseRemoved();

    node.close();

    for (CompletableFuture<Void> request : List.of(running, waiting, node.storage.eraseRemoved())) {
      assertThat(failureOf(request)).hasMessageContaining("the storage is closed");
    }
    entries.released.complete(null);
    await(repair::isDone);
  }

  @Test
  @Tag("slow")
  void shouldEraseDuringAppendsTrimsRepairsAndCachedReads() throws IOException {
    AtomicBoolean isOver = new AtomicBoolean();
    try (Node node = open()) {
      node.appendRounds(12);
      LogStorage ledger = node.ledger.storage;
      CompletableFuture<Void> reads =
          inThread(
              () -> {
                for (long index = 1; !isOver.get(); index = index % 300 + 1) {
                  assertThat(ledger.indexOf(index - 1)).isEqualTo(index);
                  assertThat(ledger.read(index, 0)).containsExactly(ledgerEntry(index));
                }
              });
      CompletableFuture<Void> repairs =
          inThread(
              () -> {
                for (long index = 1; !isOver.get(); index = index % 24 + 1) {
                  ledger.repair(index * 12, List.of(ledgerEntry(index * 12)));
                  node.secrets.storage.repair(index, List.of(secret(index)));
                }
              });
      for (int trimmed = 2; trimmed <= 16; trimmed += 2) {
        node.secrets.trimAndWait(trimmed);
        CompletableFuture<Void> first = node.storage.eraseRemoved();
        node.appendRounds(1);
        node.secrets.trimAndWait(trimmed + 1);
        CompletableFuture<Void> second = node.storage.eraseRemoved();
        first.join();
        assertThat(secretsIn(directory, trimmed - 1)).isZero();
        second.join();
        assertThat(secretsIn(directory, trimmed)).isZero();
      }
      isOver.set(true);
      reads.join();
      repairs.join();
    } finally {
      isOver.set(true);
    }
    try (Node node = open()) {
      node.assertLedger(20);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldKeepNoErasedFileOpen() throws IOException {
    try (Node node = open()) {
      node.appendRounds(6);
      node.trimSecrets();
      node.assertLedger(6);

      node.erase();

      assertThat(OpenFiles.below(directory.resolve("wal")))
          .noneMatch(file -> file.endsWith("(deleted)"));
    }
  }

  @Test
  @Tag("slow")
  void shouldKeepLiveEntriesAndFinishTheErasureAfterACrashAtEachStep() throws IOException {
    List<Path> images = new ArrayList<>();
    try (Node node = open()) {
      node.appendRounds(36);
      node.secrets.trimAndWait(36);
      WriterGate gate = new WriterGate(node.storage);
      CompletableFuture<Void> erased = node.storage.eraseRemoved();
      try {
        while (!erased.isDone()) {
          gate.step();
          await(() -> erased.isDone() || WriterGate.isReclaimerWaitingForWriter());
          images.add(CrashImage.of(directory, temp.resolve("step" + images.size())).directory);
        }
      } finally {
        gate.open();
      }
      erased.join();
    }
    assertThat(images).hasSizeGreaterThan(3);

    for (int step = 0; step < images.size(); step++) {
      assertRecovers(images.get(step), List.of());
      // A crash can also come before the step's deletions, or undo them.
      assertRecovers(images.get(step), walFiles(images.get(Math.max(0, step - 1))));
    }
  }

  private void assertRecovers(Path image, List<Path> undeletedFiles) throws IOException {
    CrashImage recovered = CrashImage.of(image, temp.resolve("recovered"));
    recovered.restoreMissing(undeletedFiles);
    Path copy = recovered.directory;
    try (Node node = open(RocksDbStorage.builder(copy))) {
      node.assertLedger(36);
      node.erase();
      assertThat(secretsIn(copy, 35)).isZero();
      assertThat(node.secrets.storage.read(36, 0)).containsExactly(secret(36));
      node.assertLedger(36);
    }
  }
}
