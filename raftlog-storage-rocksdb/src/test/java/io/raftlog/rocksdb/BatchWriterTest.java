package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.index.NativeLibrary;
import io.raftlog.rocksdb.internal.wal.WalRecord;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests how the writer thread batches tasks and reports failures, using a fake disk. */
class BatchWriterTest {
  /** Records the size of each commit, and blocks commits until {@code go} is released. */
  private static final class FakeDisk implements Committer {
    final List<Integer> commits = new CopyOnWriteArrayList<>();
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch go = new CountDownLatch(1);
    volatile Exception failure;
    volatile int commitsBeforeFailure;
    volatile boolean markDirty;
    final AtomicInteger markSyncs = new AtomicInteger();

    @Override
    public void checkLock() {}

    @Override
    public void begin(Batch batch, Task first) {}

    @Override
    public void commit(Batch batch) throws IOException, RocksDBException {
      started.countDown();
      await(go);
      if (commits.size() >= commitsBeforeFailure) {
        if (failure instanceof IOException e) {
          throw e;
        }
        if (failure instanceof RocksDBException e) {
          throw e;
        }
      }
      commits.add(batch.batch().count());
      markDirty = true;
    }

    @Override
    public boolean isMarkDirty() {
      return markDirty;
    }

    @Override
    public void syncMark() {
      markDirty = false;
      markSyncs.incrementAndGet();
    }

    private static void await(CountDownLatch latch) {
      try {
        latch.await();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private class FakeTask implements Task {
    final Object owner;
    final String name;
    final long bytes;
    final boolean reads;

    FakeTask(Object owner, String name, long bytes, boolean reads) {
      this.owner = owner;
      this.name = name;
      this.bytes = bytes;
      this.reads = reads;
    }

    @Override
    public Object owner() {
      return owner;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public boolean readsBeforeItWrites() {
      return reads;
    }

    @Override
    public void addTo(Batch batch) throws RocksDBException {
      byte[] key = name.getBytes(StandardCharsets.US_ASCII);
      batch.record().add(WalRecord.PUT, (byte) 0, ByteBuffer.wrap(key), ByteBuffer.allocate(1));
      batch.batch().put(key, new byte[1]);
    }

    @Override
    public void durable() {
      if (Thread.currentThread().isInterrupted()) {
        notifiedWhileInterrupted.incrementAndGet();
      }
      reports.add("durable " + name);
      if (name.startsWith("thrower")) {
        throw new IllegalStateException("a listener's bug");
      }
    }

    @Override
    public void failed(Throwable cause) {
      causes.add(cause);
      reports.add("failed " + name);
      if (name.startsWith("thrower")) {
        throw new IllegalStateException("a listener's bug");
      }
    }
  }

  private final FakeDisk disk = new FakeDisk();
  private final List<String> reports = new CopyOnWriteArrayList<>();
  private final List<Throwable> causes = new CopyOnWriteArrayList<>();
  private final AtomicInteger notifiedWhileInterrupted = new AtomicInteger();
  private final Object a = new Object();
  private final Object b = new Object();
  private BatchWriter writer;
  private Thread thread;

  @BeforeAll
  static void loadLibrary() {
    NativeLibrary.load();
  }

  @BeforeEach
  void start() {
    writer = new BatchWriter("n1", Path.of("data-n1"), disk, () -> reports.add("ended"));
    thread = writer.newThread();
    thread.start();
  }

  @AfterEach
  void end() throws InterruptedException {
    disk.go.countDown();
    writer.stop();
    thread.join();
  }

  private void submit(Object owner, String name) {
    writer.submit(new FakeTask(owner, name, 1, false));
  }

  /**
   * Queues the tasks while the writer is blocked in an earlier commit, so that it sees them all
   * together.
   */
  private void submitWhileBusy(FakeTask... tasks) throws InterruptedException {
    submit(new Object(), "first");
    disk.started.await();
    for (FakeTask task : tasks) {
      writer.submit(task);
    }
    disk.go.countDown();
  }

  private void awaitReports(int count) {
    Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> reports.size() >= count);
  }

  @Test
  void shouldBatchQueuedWritesIntoOneCommitAndNotifyEachLogOnce() throws Exception {
    submitWhileBusy(
        new FakeTask(a, "a1", 1, false),
        new FakeTask(b, "b1", 1, false),
        new FakeTask(a, "a2", 1, false),
        new FakeTask(b, "b2", 1, false));
    awaitReports(3);

    assertThat(disk.commits).containsExactly(1, 4);
    assertThat(reports).containsExactly("durable first", "durable a2", "durable b2");
  }

  @Test
  void shouldCommitEarlierWritesBeforeATaskThatReads() throws Exception {
    submitWhileBusy(
        new FakeTask(a, "a1", 1, false),
        new FakeTask(a, "a2", 1, true),
        new FakeTask(a, "a3", 1, false));
    awaitReports(3);

    assertThat(disk.commits).containsExactly(1, 1, 2);
    assertThat(reports).containsExactly("durable first", "durable a1", "durable a3");
  }

  @Test
  void shouldCommitABatchAtTheSizeLimit() throws Exception {
    long half = WalRecord.MAX_BATCH_BYTES / 2;
    submitWhileBusy(
        new FakeTask(a, "a1", half, false),
        new FakeTask(a, "a2", half, false),
        new FakeTask(a, "a3", half, false));
    awaitReports(3);

    assertThat(disk.commits).containsExactly(1, 2, 1);
  }

  @Test
  void shouldFailEverythingAfterTheFirstFailureAndNeverTouchTheDiskAgain() throws Exception {
    disk.failure = new IOException("input/output error");
    submitWhileBusy(new FakeTask(a, "a1", 1, false), new FakeTask(b, "b1", 1, true));
    awaitReports(3);

    disk.failure = null;
    submit(a, "a2");
    awaitReports(4);

    assertThat(reports).containsExactly("failed first", "failed a1", "failed b1", "failed a2");
    assertThat(disk.commits).isEmpty();
    assertThat(causes).allSatisfy(cause -> assertThat(cause).isInstanceOf(StorageException.class));
    assertThat(causes.get(0))
        .hasMessageContainingAll("data-n1", "input/output error", "check the disk");
  }

  /**
   * Regression test: the error named only the file, because a NoSuchFileException's message
   * contains nothing else.
   */
  @Test
  void shouldReportTheFileNameAndExceptionTypeOfAFileError() throws Exception {
    disk.failure = new NoSuchFileException("000003.wal.new");
    submitWhileBusy();
    awaitReports(1);

    assertThat(causes.get(0)).hasMessageContainingAll("000003.wal.new", "NoSuchFile");
  }

  @Test
  void shouldFailATaskWhenThePrecedingCommitFails() throws Exception {
    disk.failure = new IOException("input/output error");
    disk.commitsBeforeFailure = 1;
    submitWhileBusy(new FakeTask(a, "a1", 1, false), new FakeTask(b, "b1", 1, true));
    awaitReports(3);

    assertThat(reports).containsExactly("durable first", "failed a1", "failed b1");
  }

  @Test
  void shouldReportAFullDisk() throws Exception {
    disk.failure =
        new RocksDBException(
            "No space left on device",
            new Status(Status.Code.IOError, Status.SubCode.NoSpace, "No space left on device"));
    submitWhileBusy();
    awaitReports(1);

    assertThat(causes.get(0))
        .hasMessageContainingAll("data-n1", "the disk is full", "free disk space and restart");
  }

  @Test
  void shouldNotReportOutOfMemoryAsADiskFailure() throws Exception {
    submitWhileBusy(
        new FakeTask(a, "a1", 1, false) {
          @Override
          public void addTo(Batch batch) {
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
          }
        });
    awaitReports(2);

    assertThat(causes.get(0))
        .hasMessageContainingAll("data-n1", "direct buffer memory", "more memory");
    assertThat(writer.permanentFailure().orElseThrow()).contains("direct buffer memory");
    assertThat(causes.get(0).getMessage()).doesNotContain("disk");
  }

  @Test
  void shouldFailPendingTasksWhenTheWriterThreadDies() throws Exception {
    disk.failure =
        new IOException() {
          private static final long serialVersionUID = 1;

          @Override
          public String getMessage() {
            throw new IllegalStateException("not even a message could be made");
          }
        };
    disk.commitsBeforeFailure = 1;
    submitWhileBusy(new FakeTask(a, "a1", 1, false), new FakeTask(b, "b1", 1, true));
    thread.join();

    assertThat(reports).containsExactly("durable first", "failed a1", "failed b1", "ended");
    assertThatThrownBy(() -> submit(a, "late")).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void shouldSurviveListenersThatThrow() throws Exception {
    submitWhileBusy(new FakeTask(a, "thrower1", 1, false), new FakeTask(b, "b1", 1, false));
    awaitReports(3);
    disk.failure = new IOException("input/output error");
    submit(a, "thrower2");
    submit(b, "b2");
    awaitReports(5);

    assertThat(reports)
        .containsExactly(
            "durable first", "durable thrower1", "durable b1", "failed thrower2", "failed b2");
  }

  @Test
  void shouldSyncTheDurableMarkWhenIdle() throws Exception {
    submitWhileBusy();
    Awaitility.await().until(() -> disk.markSyncs.get() == 1);

    assertThat(disk.markDirty).isFalse();
  }

  @Test
  void shouldFinishQueuedTasksOnCloseAndRejectLaterOnes() throws Exception {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      submit(new Object(), "t" + i);
      expected.add("durable t" + i);
    }
    disk.go.countDown();
    writer.stop();
    thread.join();

    expected.add("ended");
    assertThat(reports).isEqualTo(expected);
    assertThat(disk.markSyncs).hasValue(1);
    assertThatThrownBy(() -> submit(a, "late")).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void shouldIgnoreInterrupts() throws Exception {
    disk.go.countDown();
    for (int i = 0; i < 500; i++) {
      thread.interrupt();
      submit(a, "a" + i);
      awaitReports(i + 1);
    }

    assertThat(reports).hasSize(500).allMatch(report -> report.startsWith("durable "));
    assertThat(notifiedWhileInterrupted).hasValue(0);
  }
}
