package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.NodeStartException;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.testkit.internal.SeededBytes;
import io.raftlog.testkit.internal.TestThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests an implementation of {@link NodeStorage} against the contract of the SPI. Extend this class
 * and create your storage:
 *
 * <pre>{@code
 * class MyStorageContractTest extends StorageContract {
 *   @Override
 *   protected NodeStorage storageAt(Path place) {
 *     return new MyStorage(place);
 *   }
 * }
 * }</pre>
 *
 * <p>Override the other methods to declare what your storage does not support (the suite then
 * reports the corresponding tests as skipped), or to simulate faults that a test cannot cause by
 * itself. The entries' bytes are random: a storage has no reason to decode them.
 *
 * <p>The tests of a disk failure are skipped unless you implement {@code failingStorageAt}. The
 * tests of {@code KeyIndex} run if {@code openKeyIndex} returns an index. They do not corrupt the
 * index or kill its process, so test those cases yourself. The contract has no tests of {@code
 * space}, {@code repair} or {@code remainingErasureBytes}.
 */
@TestInstance(TestInstance.Lifecycle.PER_METHOD)
public abstract class StorageContract extends StorageKeyIndexes {
  /** The number of writes that may be in flight while the storage is closed. */
  private static final int MAX_IN_FLIGHT = 50;

  /** Constructor for subclasses. */
  protected StorageContract() {}

  @Test
  void shouldDeleteLogsWhetherTheyAreOpenOrNot() {
    // given
    Path place = newPlace();
    NodeStorage storage = opened(place);
    assumeTrue(storage.deleteLog("unknown"), "the storage cannot delete logs");
    TestLog kept = open(storage, "kept");
    TestLog unopened = open(storage, "unopened");
    TestLog deleted = open(storage, LOG);
    List.of(kept, unopened, deleted).forEach(log -> log.appendSmall(3, 10));
    deleted.write(SeededBytes.buffer(1, 20), 0, List.of(), SeededBytes.buffer(2, 20), 4);

    // when: the writes may still be in progress
    storage.deleteLog(LOG);
    storage.deleteLog(LOG);
    close(storage, kept, unopened);
    NodeStorage again = opened(place);
    again.deleteLog("unopened");

    // then: the deleted logs reopen as empty logs
    again.logIds().ifPresent(ids -> assertThat(ids).containsExactly("kept"));
    open(again, "kept", kept.model()).check();
    for (String name : List.of(LOG, "unopened", LOG)) {
      TestLog fresh = open(again, name);
      fresh.appendSmall(1, 2);
      fresh.check();
      again.deleteLog(name);
    }
  }

  @Test
  void shouldEraseRemovedEntriesAndKeepTheOthers() throws Exception {
    // given
    Path place = newPlace();
    NodeStorage storage = opened(place);
    Throwable unsupported = outcomeOf(storage.eraseRemoved());
    assumeFalse(unsupported instanceof UnsupportedOperationException, "the storage cannot erase");
    byte[] trimmed = SeededBytes.array(1, 64);
    byte[] truncated = SeededBytes.array(2, 64);
    TestLog log = open(storage, LOG);
    log.append(1, trimmed, SeededBytes.array(3, 100_000), truncated);
    log.awaitDurable();

    // when: the writes may still be in progress
    log.truncateAndAppend(3, 2, 1);
    log.write(SeededBytes.buffer(1, 20), 0, List.of(), SeededBytes.buffer(2, 20), 2);
    assertThat(outcomeOf(storage.eraseRemoved())).isNull();

    // then
    log.awaitDurable();
    log.check();
    close(storage, log);
    assertThat(filesWith(trimmed, place)).as("files with the trimmed entry").isEmpty();
    assertThat(filesWith(truncated, place)).as("files with the truncated entry").isEmpty();
    open(opened(place), LOG, log.model()).check();
  }

  private @Nullable Throwable outcomeOf(CompletableFuture<Void> erasure) throws Exception {
    return erasure
        .handle(
            (done, thrown) -> thrown instanceof CompletionException ? thrown.getCause() : thrown)
        .get(patience().toNanos(), TimeUnit.NANOSECONDS);
  }

  private static List<Path> filesWith(byte[] bytes, Path place) throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.exists(place)) {
      String sought = new String(bytes, StandardCharsets.ISO_8859_1);
      try (Stream<Path> paths = Files.walk(place)) {
        for (Path file : paths.filter(Files::isRegularFile).toList()) {
          if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(sought)) {
            found.add(file);
          }
        }
      }
    }
    return found;
  }

  @Test
  void shouldCloseBeforeOpen() {
    // given
    Path place = newPlace();
    NodeStorage storage = unopened(place);

    // when
    storage.close();
    storage.close();

    // then
    assertThat(incarnationAt(place)).isEqualTo(incarnationAt(place));
  }

  @Test
  void shouldCloseAgain() {
    // given
    Reopenable place = newLog();
    place.log().appendSmall(1, 3);
    place.reopen();

    // when
    place.close();
    place.close();
    NodeStorage next = opened(place.place());
    place.close();

    // then: the last close affected only the old storage
    TestLog log = open(next, LOG, place.log().model());
    log.appendSmall(2, 3);
    log.check();

    // then: nor did it release the lock of the new storage
    NodeStorage second = unopened(place.place());
    assertThatThrownBy(() -> second.open(CLUSTER, NODE))
        .isInstanceOfSatisfying(
            NodeStartException.class,
            e -> assertThat(e.reason()).isEqualTo(NodeStartException.Reason.DIRECTORY_LOCKED));
  }

  @Test
  void shouldWriteWhatWasHandedOverBeforeItCloses() {
    for (int round = 0; round < 5; round++) {
      // given: writes that no thread has waited for
      Path place = newPlace();
      NodeStorage storage = opened(place);
      TestLog log = open(storage, LOG);
      TestLog other = open(storage, "other");
      for (int i = 1; i <= 200; i++) {
        log.append(1, SeededBytes.array(i, i * 10));
        other.appendSmall(i, 1);
      }

      // when
      close(storage, log, other);

      // then
      assertThat(log.recorder().lastDurable()).isEqualTo(200);
      assertThat(other.recorder().lastDurable()).isEqualTo(200);
      NodeStorage again = opened(place);
      open(again, LOG, log.model()).check();
      open(again, "other", other.model()).check();
    }
  }

  @Test
  void shouldWriteWhatWasHandedOverWhenTheCallerOfCloseIsInterrupted() {
    // given
    Reopenable place = newLog();
    for (int i = 1; i <= 100; i++) {
      place.log().append(1, SeededBytes.array(i, 10_000));
    }

    // when
    boolean stillInterrupted;
    Thread.currentThread().interrupt();
    try {
      place.close();
    } finally {
      stillInterrupted = Thread.interrupted();
    }

    // then
    assertThat(stillInterrupted).isTrue();
    assertThat(place.log().recorder().lastDurable()).isEqualTo(100);
    open(opened(place.place()), LOG, place.log().model()).check();
  }

  @Test
  void shouldCloseFromSeveralThreadsAtOnce() throws InterruptedException {
    for (int round = 0; round < 5; round++) {
      // given
      Reopenable place = newLog();
      for (int i = 1; i <= 50; i++) {
        place.log().append(1, SeededBytes.array(i, 1_000));
      }

      // when: each close must return only after all writes are durable
      TestThreads closers = new TestThreads();
      for (int i = 0; i < 4; i++) {
        closers.start(place::close);
      }
      closers.join();

      // then
      assertThat(place.log().recorder().lastDurable()).isEqualTo(50);
      open(opened(place.place()), LOG, place.log().model()).check();
    }
  }

  @Test
  void shouldNotReadAfterClose() {
    // given
    Reopenable place = newLog();
    place.log().appendSmall(1, 10);
    place.reopen();
    LogStorage log = place.log().storage();

    // when
    place.close();

    // then
    for (long i = 1; i <= 11; i++) {
      long index = i;
      assertThatThrownBy(() -> log.read(index, 100)).isInstanceOf(StorageException.class);
      assertThatThrownBy(() -> log.indexOf(index)).isInstanceOf(StorageException.class);
    }
  }

  @Test
  void shouldCloseWhileItIsRead() throws InterruptedException {
    for (int round = 0; round < 10; round++) {
      // given
      Reopenable place = newLog();
      for (int i = 0; i < 20; i++) {
        place.log().append(1, SeededBytes.array(i, 20_000));
      }
      place.log().awaitDurable();
      CountDownLatch reading = new CountDownLatch(4);
      TestThreads readers = new TestThreads();
      for (int i = 0; i < 4; i++) {
        readers.start(() -> readUntilClosed(place.log(), reading));
      }
      reading.await();

      // when
      place.close();

      // then: the readers get a StorageException
      readers.join();
    }
  }

  private static void readUntilClosed(TestLog log, CountDownLatch reading) {
    List<ByteBuffer> expected = log.model().from(1);
    try {
      for (long i = 0; true; i++) {
        long index = 1 + i % 20;
        List<ByteBuffer> read = log.storage().read(index, 50_000);
        assertThat(read).isNotEmpty();
        assertThat(read.get(0)).isEqualTo(expected.get((int) index - 1));
        assertThat(log.storage().indexOf(index - 1)).isEqualTo(index);
        if (i == 20) {
          reading.countDown();
        }
      }
    } catch (StorageException closed) {
      // Expected.
    } finally {
      reading.countDown();
    }
  }

  @Test
  void shouldCallNobodyAfterCloseThoughWritesAreHandedOver() throws InterruptedException {
    for (int round = 0; round < 15; round++) {
      // given
      Reopenable place = newLog();
      TestLog log = place.log();
      CountDownLatch writing = new CountDownLatch(1);
      AtomicBoolean closed = new AtomicBoolean();
      TestThreads writer = new TestThreads();
      writer.start(
          () -> {
            for (int i = 0; i < 1_000; i++) {
              awaitWriteCapacity(log, closed);
              writeIgnoringRejection(log);
              if (i == 20) {
                writing.countDown();
              }
            }
          });
      writing.await();

      // when: the recorder reports each later call of the listener as a violation
      place.close();
      closed.set(true);

      // then
      long durable = log.recorder().lastDurable();
      writer.join();
      assertThat(log.recorder().lastDurable()).isEqualTo(durable);
    }
  }

  /**
   * Waits while {@link #MAX_IN_FLIGHT} writes are in flight, so that a slow disk can finish them
   * before the test times out.
   */
  private static void awaitWriteCapacity(TestLog log, AtomicBoolean closed) {
    while (log.lastWriteId() - log.recorder().lastDurable() >= MAX_IN_FLIGHT && !closed.get()) {
      LockSupport.parkNanos(100_000);
    }
  }

  /**
   * Writes to a storage that may be closed. The write may be lost or rejected; the SPI only
   * promises that the listener is not called.
   */
  private static void writeIgnoringRejection(TestLog log) {
    try {
      log.appendSmall(1, 1);
    } catch (RuntimeException refused) {
      assertThat(refused).isNotInstanceOf(NullPointerException.class);
    }
  }
}
