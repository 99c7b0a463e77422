package io.raftlog.rocksdb;

import static io.raftlog.rocksdb.TestLog.entries;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.rocksdb.internal.wal.DurableMark;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("jdk")
@Tag("slow")
class ConcurrentUseTest {
  @TempDir Path temp;

  private RocksDbStorage open() {
    RocksDbStorage node = RocksDbStorage.builder(live()).logFileBytes(1 << 20).build();
    node.open("c", CrashImage.NODE);
    return node;
  }

  private Path live() {
    return temp.resolve("live");
  }

  /** Reads the whole log repeatedly, until a read fails because the storage is closed. */
  private static void readUntilClosed(TestLog log, AtomicLong reads) {
    while (true) {
      try {
        List<ByteBuffer> entries = log.storage.read(1, 1 << 20);
        for (int i = 0; i < entries.size(); i++) {
          assertThat(TestLog.text(entries.get(i))).startsWith("entry " + (i + 1) + " term ");
        }
        log.storage.indexOf(entries.size() / 2);
        reads.incrementAndGet();
      } catch (StorageException e) {
        assertThat(e).hasMessageContaining("closed");
        return;
      }
    }
  }

  @Test
  void shouldServeReadersDuringTruncationTrimmingAndClose() throws Exception {
    for (int round = 0; round < 2; round++) {
      RocksDbStorage node = open();
      TestLog log = new TestLog(node, "log" + round);
      log.appendAndWait(entries(1, 200, 1));
      AtomicLong reads = new AtomicLong();
      ExecutorService readers = Executors.newFixedThreadPool(4);
      List<Future<?>> done = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        done.add(readers.submit(() -> readUntilClosed(log, reads)));
      }
      for (int term = 2; term < 30; term++) {
        long from = 100L + term % 50;
        log.truncateAndWait(from, entries(from, 200, term));
      }
      await().until(() -> reads.get() > 0);
      node.close();
      for (Future<?> reader : done) {
        reader.get(30, TimeUnit.SECONDS);
      }
      readers.shutdown();
    }
  }

  @Test
  void shouldNeverShowAGapToReadersWhileTheLogIsTrimmed() throws Exception {
    try (RocksDbStorage node = open()) {
      TestLog log = new TestLog(node, "orders");
      log.appendAndWait(entries(1, 2000, 1));
      AtomicBoolean trimming = new AtomicBoolean(true);
      AtomicLong first = new AtomicLong(1);
      ExecutorService reader = Executors.newSingleThreadExecutor();
      Future<?> done =
          reader.submit(
              () -> {
                while (trimming.get()) {
                  List<String> read = log.read(first.get());
                  if (!read.isEmpty()) {
                    assertThat(read).last().isEqualTo("entry 2000 term 1");
                  }
                }
              });
      for (long before = 2; before < 400; before += 10) {
        log.trimAndWait(before);
        first.set(before);
      }
      trimming.set(false);
      done.get(30, TimeUnit.SECONDS);
      reader.shutdown();
    }
  }

  private static List<StoredEntry> largeEntries(long from, long toInclusive, long term) {
    return entries(from, toInclusive, term).stream()
        .map(entry -> TestLog.entry(entry.index(), term, padded(entry.bytes())))
        .toList();
  }

  private static byte[] padded(ByteBuffer text) {
    return Arrays.copyOf((TestLog.text(text) + " ").getBytes(UTF_8), 10_000);
  }

  /**
   * Repeatedly reads entries near the start of the log, setting the thread's interrupt flag before
   * each read.
   */
  private static void readInterrupted(TestLog log, AtomicLong first, AtomicBoolean writing) {
    for (long round = 0; writing.get(); round++) {
      long from = first.get() + round % 300;
      Thread.currentThread().interrupt();
      List<ByteBuffer> entries = log.storage.read(from, 200_000);
      assertThat(Thread.interrupted()).isTrue();
      for (int i = 0; i < entries.size(); i++) {
        assertThat(entries.get(i).remaining()).isEqualTo(10_000);
        assertThat(TestLog.text(entries.get(i))).startsWith("entry " + (from + i) + " term ");
      }
    }
  }

  @Test
  void shouldServeInterruptedReadersWhileFilesAreDeleted() throws Exception {
    try (RocksDbStorage node = open()) {
      TestLog log = new TestLog(node, "orders");
      AtomicLong first = new AtomicLong(1);
      AtomicBoolean writing = new AtomicBoolean(true);
      ExecutorService readers = Executors.newFixedThreadPool(3);
      List<Future<?>> done = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        done.add(readers.submit(() -> readInterrupted(log, first, writing)));
      }
      long next = 1;
      for (int term = 1; term <= 60; term++) {
        long from = Math.max(1, next - 50);
        next = from + 150;
        log.truncateAndWait(from, largeEntries(from, next - 1, term));
        log.trimAndWait(Math.max(1, next - 200));
        first.set(Math.max(1, next - 200));
      }
      writing.set(false);
      for (Future<?> reader : done) {
        reader.get(30, TimeUnit.SECONDS);
      }
      readers.shutdown();
      await().until(() -> new WalDirectory(live()).files().size() < 20);
    }
  }

  @Test
  void shouldShareSyncsBetweenLogs() throws Exception {
    int writes = 300;
    try (RocksDbStorage node = open()) {
      List<TestLog> logs = List.of(new TestLog(node, "a"), new TestLog(node, "b"));
      CrashImage before = CrashImage.of(live(), temp.resolve("before"));
      CountDownLatch submitted = blockWriter(node);
      try {
        for (int i = 1; i <= writes; i++) {
          for (TestLog log : logs) {
            log.append(entries(i, i, 1));
          }
        }
      } finally {
        submitted.countDown();
      }
      logs.forEach(TestLog::awaitAll);
      CrashImage after = CrashImage.of(live(), temp.resolve("after"));

      assertThat(batches(after) - batches(before)).isPositive().isLessThan(writes);
      assertThat(logs.get(0).listener.durable).hasSizeLessThan(writes).isSorted();
    }
  }

  /**
   * Blocks the writer thread until the returned latch is released, so that writes queue up.
   * Otherwise a fast disk could finish each write before the next arrives, and nothing would be
   * batched.
   */
  private static CountDownLatch blockWriter(RocksDbStorage node) throws InterruptedException {
    CountDownLatch heldUp = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    StorageListener listener =
        new StorageListener() {
          @Override
          public void onDurable(long writeId) {
            heldUp.countDown();
            awaitReleased(released);
          }

          @Override
          public void onFailure(long writeId, Throwable cause) {}
        };
    node.openLog("held-up", listener)
        .write(new StorageWrite(1, null, 0, entries(1, 1, 1), null, 0));
    heldUp.await();
    return released;
  }

  private static void awaitReleased(CountDownLatch released) {
    try {
      released.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Returns the number of committed batches. Each batch is one write-ahead log record and one sync.
   */
  private static long batches(CrashImage image) throws Exception {
    try (DurableMark mark = DurableMark.open(image.directory.resolve("durable"))) {
      return mark.record();
    }
  }

  @Test
  void shouldReportEveryWriteThatRacesWithClose() throws Exception {
    for (int round = 0; round < 4; round++) {
      RocksDbStorage node = open();
      TestLog log = new TestLog(node, "log" + round);
      AtomicInteger submitted = new AtomicInteger();
      ExecutorService appender = Executors.newSingleThreadExecutor();
      Future<?> done =
          appender.submit(
              () -> {
                try {
                  for (int i = 1; i < 10_000; i++) {
                    log.append(entries(i, i, 1));
                    submitted.set(i);
                  }
                } catch (IllegalStateException e) {
                  assertThat(e).hasMessageContaining("closed");
                }
              });
      log.listener.awaitDurable(10);
      node.close();
      long durableAtClose = log.listener.lastDurable();
      done.get(30, TimeUnit.SECONDS);
      appender.shutdown();

      assertThat(log.listener.lastDurable()).isEqualTo(durableAtClose).isEqualTo(submitted.get());
    }
  }

  @Test
  void shouldCloseOnceWhenManyThreadsClose() throws Exception {
    RocksDbStorage node = open();
    TestLog log = new TestLog(node, "orders");
    log.append(entries(1, 1, 1));
    ExecutorService closers = Executors.newFixedThreadPool(4);
    List<Future<?>> done = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      done.add(closers.submit(node::close));
    }
    for (Future<?> closer : done) {
      closer.get(30, TimeUnit.SECONDS);
      assertThat(log.listener.lastDurable()).isEqualTo(1);
    }
    closers.shutdown();
    open().close();
  }

  @Test
  void shouldCloseFromAListenerAndFromAnInterruptedThread() {
    RocksDbStorage node = open();
    node.openLog(
            "orders",
            new StorageListener() {
              @Override
              public void onDurable(long writeId) {
                node.close();
              }

              @Override
              public void onFailure(long writeId, Throwable cause) {}
            })
        .write(new StorageWrite(1, null, 0, entries(1, 1, 1), null, 0));
    Thread.currentThread().interrupt();
    node.close();
    assertThat(Thread.interrupted()).isTrue();
    open().close();
  }

  @Test
  void shouldNameItsThreadsAfterTheNodeAndLeaveNoneBehind() {
    RocksDbStorage node = open();
    assertThat(threads()).contains("raftlog-n1-storage-writer", "raftlog-n1-storage-reclaimer");

    node.close();

    assertThat(threads()).noneMatch(name -> name.startsWith("raftlog-n1"));
    assertThatThrownBy(() -> node.openLog("x", new RecordingListener()))
        .isInstanceOf(IllegalStateException.class);
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
  }
}
