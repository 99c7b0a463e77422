package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult;
import io.raftlog.ChaosLog;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.EarlierCheckpoints;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaRecoveryTest {
  private static final int RECORDS = 60;
  private static final int RECORD_BYTES = 10_000;

  private final ChaosLog stored = new ChaosLog();
  private final List<WeakReference<byte[]>> read = new ArrayList<>();
  private long entryBytes;
  private long checkpointBytes;
  private int checkpoints;

  /** Bytes of the entries that were read from the storage and are still referenced. */
  private long bytesInUse() {
    return read.stream()
        .mapToLong(
            reference -> {
              byte[] bytes = reference.get();
              return bytes == null ? 0 : bytes.length;
            })
        .sum();
  }

  private void count(StorageWrite write) {
    for (StoredEntry entry : write.entries()) {
      entryBytes += entry.bytes().remaining();
    }
    if (write.checkpoint() != null) {
      checkpointBytes += write.checkpoint().remaining();
      checkpoints++;
    }
  }

  /**
   * Regression: a node with many logs ran out of memory at every start after a crash, because each
   * log kept its replayed entries in memory until all logs were open.
   */
  @Test
  void shouldLimitReplayedEntriesInMemoryToTheCacheSize() {
    // given: a log that was not closed, so that no checkpoint is near its end
    ReplicaConfig config = Configs.of(1, 1, 10, 2 * RECORD_BYTES);

    Replica before = Replicas.lonely(config, new SplittableRandom(1), stored::open);
    appendAll(before);

    // when
    final Replica recovered = openWatched(config);
    // then: the last entry may not be known to be committed
    assertThat(recovered.reader().endOffset()).isGreaterThanOrEqualTo(RECORDS - 1);
    assertThat(read).hasSizeGreaterThan(RECORDS);
    await()
        .atMost(Duration.ofSeconds(20))
        .until(
            () -> {
              System.gc();
              return bytesInUse() <= 4 * RECORD_BYTES;
            });
    assertThat(recovered.isClosed()).isFalse(); // keeps the replica reachable during the GC
  }

  /**
   * Checkpoints cost disk space: a storage may keep each until the adjacent entries are trimmed.
   */
  @Test
  void shouldWriteFewCheckpointsWhenTheyAreLarge() {
    // given: a table of producers as large as the entries between two checkpoints
    int producers = 10_000;
    ReplicaConfig config = Configs.of(1, 1, producers, 0);

    final Replica replica = openWatched(config);
    long now = 0;
    for (int i = 0; i < producers; i++) {
      now = append(replica, now, "a producer with a long name, number " + i, 0, 1);
    }
    // when
    for (int i = 0; i < 500; i++) {
      now = append(replica, now, "a producer with a long name, number 0", i + 1, 50_000);
    }
    // then
    assertThat(checkpoints).isGreaterThan(4);
    assertThat(checkpointBytes).isBetween(2_000_000L, entryBytes / 4);
  }

  @Test
  void shouldCheckpointABusyLogTwiceAMinute() {
    Replica replica = openWatched(Configs.single());
    long now = 0;

    for (int i = 0; i < 130; i++) {
      now = append(replica, now + Configs.ELECTION_NANOS, "p", i, 1000);
    }

    assertThat(checkpoints).isEqualTo(2);
  }

  @Test
  void shouldNotWriteALargeCheckpointForFewEntriesEvenAfterARestart() {
    // given: a checkpoint that is larger than an hour's entries
    int producers = 10_000;
    Replica replica = openWatched(Configs.of(1, 1, producers + 1, 0));
    long now = 0;
    for (int i = 0; i < producers; i++) {
      now = append(replica, now, "a producer with a long name, number " + i, 0, 1);
    }
    for (int i = 0; i < 100; i++) {
      now += 100 * Configs.ELECTION_NANOS;
      replica.doWork(now);
    }
    replica = openWatched(Configs.of(1, 1, producers + 1, 0));
    now = 0;
    checkpoints = 0;

    for (int i = 0; i < 24; i++) {
      now = append(replica, now + 7200 * Configs.ELECTION_NANOS, "p", i, 1);
    }

    assertThat(checkpoints).isZero();
  }

  @Test
  void shouldReadEachEntryOnceAWeekAndContinueAfterCorruption() {
    // given: entries so large that a read returns one
    Replica replica = openWatched(Configs.single());
    long now = 0;
    for (int i = 0; i < 20; i++) {
      now = append(replica, now, "p", i, Configs.MAX_BATCH_BYTES * 2 / 3);
    }
    List<Long> offsets = new ArrayList<>();
    stored.watch(
        write -> {},
        bytes -> {
          EntryHeader header = LogEntry.parse(bytes).header();
          if (header.recordCount() > 0) {
            offsets.add(header.firstOffset());
          }
          if (header.firstOffset() == 5) {
            throw StorageException.corrupted("damaged", null);
          }
        });
    // when
    for (int minute = 0; minute < EntryScan.STEPS + 10; minute++) {
      now += 120 * Configs.ELECTION_NANOS;
      replica.doWork(now);
    }
    // then
    assertThat(offsets).containsExactlyElementsOf(LongStream.range(0, 20).boxed().toList());
    assertThat(replica.isClosed()).isFalse();
  }

  @Test
  void shouldScanEveryEntryInAWeekOfDailyRestarts() {
    Replica replica = openWatched(Configs.single());
    long now = 0;
    for (int i = 0; i < 100; i++) {
      now = append(replica, now, "p", i, Configs.MAX_BATCH_BYTES * 2 / 3);
    }
    long stepNanos = 120 * Configs.ELECTION_NANOS;
    List<Long> offsets = new ArrayList<>();

    for (int day = 0; day < 7; day++) {
      long wallMillis = (1_000_000 + day * 24L * 60) * stepNanos / 1_000_000;
      stored.watch(write -> {}, bytes -> {});
      replica =
          Replicas.lonely(
              Configs.single(),
              new SplittableRandom(day),
              stored::open,
              Callbacks.onOneThread(Runnable::run),
              () -> wallMillis);
      stored.watch(write -> {}, bytes -> offsets.add(LogEntry.parse(bytes).header().firstOffset()));
      for (int minute = 0; minute < 24 * 60 - 30; minute++) {
        replica.doWork(minute * stepNanos);
      }
    }

    assertThat(offsets).containsAll(LongStream.range(0, 100).boxed().toList()).hasSizeLessThan(140);
  }

  @Test
  void shouldKnowTheSizeOfAnUntrimmedLogAfterARestartWithoutReadingIt() {
    long size = fillAndCheckpoint();
    read.clear();

    assertThat(sizeOf(openWatched(Configs.single()))).hasValue(size);
    assertThat(read).isEmpty();
  }

  @Test
  void shouldMeasureTheLogOfAnEarlierBuildOnce() {
    long size = fillAndCheckpoint();
    EarlierCheckpoints.forgetSize(stored.open(new Journal(() -> {})));
    Replica updated = openWatched(Configs.single());
    assertThat(sizeOf(updated)).isEmpty();

    idle(updated);

    assertThat(sizeOf(openWatched(Configs.single()))).hasValue(size);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldFinishTheMeasurementDespiteAnUnreadableEntry(boolean isCorrupt) {
    long size = fillAndCheckpoint();
    EarlierCheckpoints.forgetSize(stored.open(new Journal(() -> {})));
    Replica updated = openWatched(Configs.single());
    stored.watch(
        write -> {},
        bytes -> {
          if (LogEntry.parse(bytes).header().firstOffset() == RECORDS - 1) {
            throw isCorrupt
                ? StorageException.corrupted("damaged", null)
                : new StorageException("Input/output error", null);
          }
        });

    idle(updated);

    assertThat(sizeOf(updated).orElseThrow()).isBetween(size / 2, size - RECORD_BYTES);
    assertThat(updated.isClosed()).isFalse();
  }

  private long fillAndCheckpoint() {
    Replica replica = openWatched(Configs.single());
    appendAll(replica);
    idle(replica);
    return sizeOf(replica).orElseThrow();
  }

  private static void idle(Replica replica) {
    for (int i = 0; i < 100; i++) {
      replica.doWork(100 * Configs.ELECTION_NANOS + i * Configs.HEARTBEAT_NANOS);
    }
  }

  private static OptionalLong sizeOf(Replica replica) {
    return replica.reader().usage(0, 0).retainedBytes();
  }

  @SuppressWarnings("ByteBufferBackingArray") // ChaosLog allocates an array for each entry
  private Replica openWatched(ReplicaConfig config) {
    stored.watch(this::count, entry -> read.add(new WeakReference<>(entry.array())));
    return Replicas.lonely(config, new SplittableRandom(1), stored::open);
  }

  private static void appendAll(Replica replica) {
    long now = 0;
    for (int i = 0; i < RECORDS; i++) {
      now = append(replica, now, "p", i, RECORD_BYTES);
    }
  }

  /** Appends a record, and returns the virtual time at which the append completed. */
  private static long append(
      Replica replica, long start, String producer, long sequence, int bytes) {
    long now = start;
    CompletableFuture<AppendResult> append =
        replica
            .appends()
            .append(
                ProducerId.of(producer), 0, sequence, RecordBodies.of(List.of(new byte[bytes])));
    for (int round = 0; !append.isDone() && round < 10_000; round++) {
      replica.doWork(now);
      now = Math.max(now + 1, Math.min(replica.nextDeadlineNanos(now), now + 1_000));
    }
    assertThat(append).isCompleted();
    return now;
  }
}
