package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.NodeStartException;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import io.raftlog.testkit.internal.SeededBytes;
import io.raftlog.testkit.internal.TestThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The {@link StorageContract} tests of recovery: after a close, a crash, file corruption or a
 * failed disk, the stored data is compared with a model of the same random writes.
 */
abstract class StorageRecovery extends StorageReading {
  private static final int SEEDS = 6;
  private static final int WRITES_PER_SEED = 100;
  private static final int KILLS = 3;
  private static final int POWER_FAILURES = 8;
  private static final int FLIPS = 40;

  /**
   * Limits the writes during each simulated power failure. Otherwise, on a slow host, the files
   * would grow faster than the test can copy and check them.
   */
  private static final int WRITES_DURING_FAILURE = 200;

  @Test
  void shouldHaveStoredWhatTheModelSays() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      // given
      Reopenable place = newLog();
      RandomWrites writes = new RandomWrites(seed);
      Random reopens = new Random(seed);

      // when
      for (int i = 0; i < WRITES_PER_SEED; i++) {
        TestLog log = place.log();
        log.write(writes.next(log.nextWriteId(), log.model()));

        // then
        if (reopens.nextInt(20) == 0) {
          place.reopen();
        } else if (reopens.nextInt(20) == 0) {
          log.check();
        }
      }
      place.reopen();
    }
  }

  @Test
  void shouldHaveStoredWhatTheModelsOfSeveralLogsSay() throws InterruptedException {
    // given
    Path place = newPlace();
    NodeStorage storage = opened(place);
    List<TestLog> logs = new ArrayList<>();
    TestThreads threads = new TestThreads();
    for (int i = 0; i < 4; i++) {
      TestLog log = open(storage, LOG + i);
      RandomWrites writes = new RandomWrites(1_000 + i);
      logs.add(log);

      // when: each log is written by a thread of its own
      threads.start(
          () -> {
            for (int j = 0; j < WRITES_PER_SEED; j++) {
              log.write(writes.next(log.nextWriteId(), log.model()));
            }
          });
    }
    threads.join();

    // then
    logs.forEach(TestLog::check);
    close(storage, logs.toArray(TestLog[]::new));
    NodeStorage again = opened(place);
    for (int i = 0; i < logs.size(); i++) {
      open(again, LOG + i, logs.get(i).model()).check();
    }
  }

  @Test
  void shouldHaveWhatWasDurableWhenTheProcessIsKilled() throws IOException {
    assumeTrue(survivesTheProcess(), "the storage is not persistent");
    // given
    Path place = newPlace();
    NumberedWrites written = new NumberedWrites();
    for (int kill = 1; kill <= KILLS; kill++) {
      try (WritingProcess process = WritingProcess.start(getClass(), place, written)) {
        // when
        long durable = process.killWhenDurable(50L * kill, patience());

        // then
        NodeStorage storage = opened(place);
        assertHasAllUpTo(durable, written, storage);
        storage.close();
      }
    }
  }

  @Test
  void shouldHaveWhatWasDurableWhenThePowerFails() throws InterruptedException {
    Path place = newPlace();
    NodeStorage storage = opened(place);
    TestLog log = open(storage, LOG);
    AtomicBoolean stop = new AtomicBoolean();
    TestThreads writer = new TestThreads();
    Semaphore allowed = new Semaphore(0);
    writer.start(() -> writeUntil(stop, allowed, log));
    try {
      for (int failure = 1; failure <= POWER_FAILURES; failure++) {
        // given
        long more = log.recorder().lastDurable() + 5L * failure;
        allowed.release(5 * failure + WRITES_DURING_FAILURE);
        newPatience().until("more writes are durable", () -> log.recorder().lastDurable() > more);
        final long durable = log.recorder().lastDurable();

        // when
        Optional<NodeStorage> survivor = afterPowerFailure(place);
        allowed.drainPermits();
        assumeTrue(survivor.isPresent(), "afterPowerFailure is not implemented");

        // then
        NodeStorage opened = closedAfterTheTest(survivor.orElseThrow());
        opened.open(CLUSTER, NODE);
        assertHasAllUpTo(durable, new NumberedWrites(), opened);
        opened.close();
      }
    } finally {
      stop.set(true);
      allowed.release();
      writer.join();
    }
  }

  private static void writeUntil(AtomicBoolean stop, Semaphore allowed, TestLog log) {
    NumberedWrites writes = new NumberedWrites();
    while (!stop.get()) {
      allowed.acquireUninterruptibly();
      log.write(writes.next(log.nextWriteId()));
      if (log.lastWriteId() - log.recorder().lastDurable() > 50) {
        log.awaitDurable();
      }
    }
  }

  /**
   * Checks that all writes up to {@code durable} are stored. Later writes may be stored too, but
   * only in order, and each as a whole.
   */
  private void assertHasAllUpTo(long durable, NumberedWrites written, NodeStorage storage) {
    StorageRecorder recorder = new StorageRecorder(LOG);
    LogStorage log = storage.openLog(LOG, recorder);
    StoredState found = log.storedState();
    long last = NumberedWrites.numberIn(found.hardState());
    assertThat(last).as("the last recovered write").isGreaterThanOrEqualTo(durable);
    written.skipTo(last);
    LogModel model = written.model();
    TestLog.assertSameState(found, model.state());
    assertThat(readAll(log, model.firstIndex())).isEqualTo(model.from(model.firstIndex()));
    long fromOffset = Math.max(0, model.firstOffset() - 1);
    for (long offset = fromOffset; offset <= model.nextOffset(); offset++) {
      assertThat(log.indexOf(offset)).isEqualTo(model.indexOf(offset));
    }
  }

  private static List<ByteBuffer> readAll(LogStorage log, long fromIndex) {
    List<ByteBuffer> all = new ArrayList<>();
    List<ByteBuffer> portion = log.read(fromIndex, 1 << 20);
    while (!portion.isEmpty()) {
      all.addAll(portion);
      portion = log.read(fromIndex + all.size(), 1 << 20);
    }
    return all;
  }

  @Test
  void shouldNoticeDamage() throws IOException {
    assumeTrue(noticesDamage(), "the storage does not detect corruption");
    Reopenable place = closedLogWrittenAcrossRestarts();
    UUID incarnation = incarnationAt(place.place());
    FileImage image = FileImage.of(place.place());
    assertThat(image.files()).as("files of the storage").isNotEmpty();

    for (int flip = 0; flip < FLIPS; flip++) {
      // when
      image.restore();
      String what = image.flipOneBit(flip);

      // then
      assertRejectedOrComplete(what, place, incarnation);
    }
    image.restore();
    open(opened(place.place()), LOG, place.log().model()).check();
  }

  /**
   * A missing file must not go unnoticed. A log that started empty under the old incarnation would
   * have lost its vote, and could vote twice in a term.
   */
  @Test
  void shouldNoticeThatAFileIsGone() throws IOException {
    assumeTrue(noticesDamage(), "the storage does not detect corruption");
    Reopenable place = closedLogWrittenAcrossRestarts();
    UUID incarnation = incarnationAt(place.place());
    FileImage image = FileImage.of(place.place());

    for (Path file : image.all()) {
      // when
      image.restore();
      Files.delete(file);

      // then
      assertRejectedOrComplete("the file " + file + " is gone", place, incarnation);
    }
    image.restore();
    open(opened(place.place()), LOG, place.log().model()).check();
  }

  private Reopenable closedLogWrittenAcrossRestarts() {
    Reopenable place = newLog();
    RandomWrites writes = new RandomWrites(77);
    for (int i = 1; i <= 60; i++) {
      place.log().write(writes.next(place.log().nextWriteId(), place.log().model()));
      if (i % 20 == 0) {
        place.reopen();
      }
    }
    // Enough data that is never trimmed, so that flipped bits hit it.
    long term = Math.max(1, place.log().model().lastTerm());
    for (int i = 0; i < 4; i++) {
      place.log().append(term, SeededBytes.array(i, 100_000));
    }
    place.reopen();
    place.close();
    return place;
  }

  /** Checks that a corrupted storage either refuses to open or has all of its data, unchanged. */
  private void assertRejectedOrComplete(String what, Reopenable place, UUID incarnation) {
    LogModel model = place.log().model();
    try (NodeStorage storage = unopened(place.place())) {
      assertThat(storage.open(CLUSTER, NODE)).as(what).isEqualTo(incarnation);
      LogStorage log = storage.openLog(LOG, new StorageRecorder(LOG));
      StoredState found = log.storedState();
      List<ByteBuffer> entries = readAll(log, model.firstIndex());
      assertThat(found).as(what).isEqualTo(model.state());
      assertThat(entries).as(what).isEqualTo(model.from(model.firstIndex()));
    } catch (NodeStartException | StorageException refused) {
      assertThat(refused.getMessage()).as(what).isNotBlank();
    } catch (RuntimeException unexpected) {
      throw new AssertionError(what + " was refused with the wrong exception", unexpected);
    }
  }

  @Test
  void shouldFailForGoodWhenTheDiskFails() {
    // given
    Path place = newPlace();
    AtomicBoolean failing = new AtomicBoolean();
    Optional<NodeStorage> given = failingStorageAt(place, failing::get);
    assumeTrue(given.isPresent(), "failingStorageAt is not implemented");
    NodeStorage storage = closedAfterTheTest(given.orElseThrow());
    storage.open(CLUSTER, NODE);
    TestLog log = open(storage, LOG);
    NumberedWrites writes = new NumberedWrites();
    for (int i = 0; i < 10; i++) {
      log.write(writes.next(log.nextWriteId()));
    }
    log.awaitDurable();

    // when
    failing.set(true);
    for (int i = 0; i < 5; i++) {
      log.write(writes.next(log.nextWriteId()));
    }
    newPatience().until("a failure is reported", () -> log.recorder().failure() != null);
    failing.set(false);
    for (int i = 0; i < 5; i++) {
      log.write(writes.next(log.nextWriteId()));
    }

    // then: the recorder reports a violation if a write is durable after a failed one
    for (long writeId = 11; writeId <= 20; writeId++) {
      long id = writeId;
      newPatience().until("write " + id + " has failed", () -> log.recorder().hasFailed(id));
    }
    close(storage, log);
    assertHasAllUpTo(10, new NumberedWrites(), opened(place));
  }

  /** Makes random writes whose hard state is the number of the write. Not thread-safe. */
  static final class NumberedWrites {
    private final RandomWrites writes = new RandomWrites(4_711);
    private final LogModel model = new LogModel();
    private long number;

    StorageWrite next(long writeId) {
      StorageWrite random = writes.next(writeId, model);
      number++;
      StorageWrite numbered =
          new StorageWrite(
              writeId,
              ByteBuffer.allocate(Long.BYTES).putLong(number).flip(),
              random.truncateFrom(),
              random.entries(),
              random.checkpoint(),
              random.trimBefore());
      model.apply(numbered);
      return numbered;
    }

    /** The model of the log after the last write. */
    LogModel model() {
      return model;
    }

    /** The number of the last write. */
    long number() {
      return number;
    }

    /** Applies all writes up to number {@code last} to the model, without a storage. */
    void skipTo(long last) {
      while (number < last) {
        next(number + 1);
      }
    }

    /** The number of the write that stored this hard state; 0 if there is none. */
    static long numberIn(@Nullable ByteBuffer hardState) {
      return hardState == null ? 0 : hardState.getLong(hardState.position());
    }
  }
}
