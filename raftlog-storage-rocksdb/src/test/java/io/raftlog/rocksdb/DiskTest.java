package io.raftlog.rocksdb;

import static io.raftlog.rocksdb.TestLog.entries;
import static io.raftlog.rocksdb.TestLog.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftlog.NodeStartException;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the storage reclaims disk space, and how it handles a full disk. */
@Timeout(300)
@Tag("slow")
public class DiskTest {
  private static final int ENTRY_BYTES = 10_000;

  @TempDir Path temp;

  private static RocksDbStorage open(Path directory) {
    RocksDbStorage node = RocksDbStorage.builder(directory).logFileBytes(1 << 20).build();
    node.open("c", CrashImage.NODE);
    return node;
  }

  private static byte[] randomBytes(long seed) {
    byte[] bytes = new byte[ENTRY_BYTES];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private static long usedBytes(Path directory) throws IOException {
    long bytes = 0;
    for (String folder : List.of("rocksdb", "wal")) {
      List<Path> files;
      try (Stream<Path> list = Files.list(directory.resolve(folder))) {
        files = list.toList();
      }
      for (Path file : files) {
        bytes += sizeOf(file);
      }
    }
    return bytes;
  }

  /** Returns a file's size, or 0 if the storage has just deleted the file. */
  private static long sizeOf(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      return 0;
    }
  }

  private static void append(TestLog log, long from, long to) {
    for (long index = from; index <= to; index++) {
      log.append(List.of(entry(index, 1, randomBytes(index))));
    }
    log.awaitAll();
  }

  @Test
  void shouldReclaimTheSpaceOfATrimmedLog() throws IOException {
    try (RocksDbStorage node = open(temp)) {
      TestLog log = new TestLog(node, "orders");
      for (long from = 1; from < 2000; from += 20) {
        append(log, from, from + 19); // Small batches spread the entries over many files.
      }
      assertThat(usedBytes(temp)).isGreaterThan(20_000_000);

      log.trimAndWait(1901);

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(usedBytes(temp)).isLessThan(5_000_000));
      assertThat(log.read(1901)).hasSize(100);
      assertThat(log.storage.indexOf(1900)).isEqualTo(1901);
      assertThat(log.storage.indexOf(1899)).isZero();
    }
  }

  @Test
  void shouldReclaimTheSpaceOfOtherFilesWhenOneCannotBeDeleted() throws Exception {
    try (RocksDbStorage node = open(temp)) {
      TestLog log = new TestLog(node, "orders");
      for (long from = 1; from < 1000; from += 20) {
        append(log, from, from + 19);
      }
      String first = temp.resolve("wal").resolve("000001.wal").toString();
      assumeThat(run("mount", "--bind", first, first)).as("a file can be mounted").isTrue();
      try {
        log.trimAndWait(901);

        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() -> assertThat(usedBytes(temp)).isLessThan(6_000_000));
        assertThat(Path.of(first)).exists();
      } finally {
        run("umount", first);
      }
    }
  }

  @Test
  void shouldReclaimTheSpaceOfOneOfTwoLogs() throws IOException {
    try (RocksDbStorage node = open(temp)) {
      TestLog trimmed = new TestLog(node, "a");
      TestLog kept = new TestLog(node, "b");
      append(kept, 1, 100);
      for (long from = 1; from < 1000; from += 10) {
        append(trimmed, from, from + 9);
      }
      append(kept, 101, 200);

      trimmed.trimAndWait(1001);

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(usedBytes(temp)).isLessThan(6_000_000));
      assertThat(kept.read(1)).hasSize(200);
    }
  }

  @Test
  void shouldReclaimTheSpaceOfMetadata() throws IOException {
    try (RocksDbStorage node = open(temp)) {
      TestLog log = new TestLog(node, "orders");
      append(log, 1, 1);
      for (int i = 0; i < 100; i++) {
        byte[] checkpoint = new byte[200_000];
        log.write(null, 0, List.of(), ByteBuffer.wrap(checkpoint), 0);
        log.awaitAll();
      }

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(usedBytes(temp)).isLessThan(8_000_000));
    }
    try (RocksDbStorage node = open(temp)) {
      assertThat(new TestLog(node, "orders").read(1)).hasSize(1);
    }
  }

  @Test
  void shouldStopPermanentlyOnAFullDiskAndRecoverWhenSpaceIsFree() throws Exception {
    assumeThat(mount(temp, "16m")).as("a small tmpfs can be mounted (root only)").isTrue();
    try {
      final long durable;
      try (RocksDbStorage node = open(temp.resolve("n1"))) {
        TestLog log = new TestLog(node, "orders");
        TestLog other = new TestLog(node, "payments");
        long index = 1;
        while (log.listener.failures.isEmpty()) {
          long id = log.append(List.of(entry(index, 1, randomBytes(index++))));
          Awaitility.await()
              .pollInterval(Duration.ofMillis(1))
              .until(() -> log.listener.lastDurable() == id || !log.listener.failures.isEmpty());
        }
        durable = log.listener.lastDurable();
        log.append(entries(index, index, 1));
        other.append(entries(1, 1, 1));
        other.listener.awaitFailure();

        assertThat(log.listener.failures.get(0).cause())
            .isInstanceOf(StorageException.class)
            .hasMessageContainingAll(temp.toString(), "disk is full", "free disk space");
        assertThat(log.listener.lastDurable()).isEqualTo(durable);
        assertThat(other.listener.durable).isEmpty();
        assertThat(log.storage.read(1, 1)).hasSize(1);
      }
      assertThat(mount(temp, "remount,size=64m")).isTrue();
      try (RocksDbStorage node = open(temp.resolve("n1"))) {
        TestLog log = new TestLog(node, "orders");
        assertThat(log.stored.lastIndex()).isGreaterThanOrEqualTo(durable);
        assertThat(log.read(1)).hasSize((int) log.stored.lastIndex());
      }
    } finally {
      run("umount", temp.toString());
    }
  }

  @Test
  void shouldFailAnErasureInsteadOfUsingTheReserve() throws Exception {
    assumeThat(mount(temp, "64m")).as("a small tmpfs can be mounted (root only)").isTrue();
    try (RocksDbStorage node = open(temp.resolve("n1"))) {
      TestLog log = new TestLog(node, "orders");
      append(log, 1, 50);
      log.trimAndWait(2);
      List<byte[]> trimmed = List.of(Markers.of(ByteBuffer.wrap(randomBytes(1))));
      long reserve = 16 << 20;
      long excess = temp.toFile().getUsableSpace() - reserve - (3 << 20);
      final Path filler = Files.write(temp.resolve("filler"), new byte[(int) excess]);

      assertThat(node.eraseRemoved())
          .failsWithin(Duration.ofSeconds(60))
          .withThrowableThat()
          .withMessageContaining("free disk space");
      assertThat(Markers.countFound(temp.resolve("n1"), trimmed)).isOne();
      append(log, 51, 51);

      Files.delete(filler);
      node.eraseRemoved().join();
      assertThat(Markers.countFound(temp.resolve("n1"), trimmed)).isZero();
      assertThat(log.read(2)).hasSize(50);
    } finally {
      run("umount", temp.toString());
    }
  }

  @Test
  void shouldReportAFullDiskAtStartup() throws Exception {
    assumeThat(mount(temp, "64k")).as("a small tmpfs can be mounted (root only)").isTrue();
    try {
      NodeStartException refused =
          catchThrowableOfType(NodeStartException.class, () -> open(temp.resolve("n1")));
      assertThat(refused.reason()).isEqualTo(NodeStartException.Reason.DIRECTORY_UNUSABLE);
      assertThat(refused).hasMessageContainingAll(temp.toString(), "free disk space");
      assertThat(mount(temp, "remount,size=64m")).isTrue();
      open(temp.resolve("n1")).close();
    } finally {
      run("umount", temp.toString());
    }
  }

  private static boolean mount(Path directory, String size) throws Exception {
    String options = size.startsWith("remount") ? size : "size=" + size;
    return run("mount", "-t", "tmpfs", "-o", options, "tmpfs", directory.toString());
  }

  public static boolean run(String... command) throws Exception {
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
