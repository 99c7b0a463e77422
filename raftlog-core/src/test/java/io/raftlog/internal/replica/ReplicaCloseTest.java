package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendResult;
import io.raftlog.ChaosLog;
import io.raftlog.NodeClosedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.support.Callbacks;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaCloseTest {
  private static final long LIMIT_NANOS = 2 * Configs.ELECTION_NANOS;

  private long nowNanos;

  /**
   * Regression: a partitioned leader with in-flight appends took up to twice as long to close,
   * because its event loop slept until the next election timeout.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void shouldNotSleepPastTheTimeLimitOfClosing(int seed) {
    // given: no peer can be reached, and an append waits for a leader
    Replica replica = Replicas.lonely(Configs.of(1, 3, 10, 0), new SplittableRandom(seed));
    replica.doWork(0);
    CompletableFuture<AppendResult> append =
        replica.appends().append(ProducerId.of("p"), 0, 0, RecordBodies.of(List.of(new byte[1])));
    replica.doWork(1);
    // when
    replica.beginClose();
    long now = 2;
    replica.doWork(now);
    while (!replica.isClosed() && now < 10 * LIMIT_NANOS) {
      now = replica.nextDeadlineNanos(now);
      replica.doWork(now);
    }
    // then
    assertThat(now).isLessThanOrEqualTo(2 + LIMIT_NANOS);
    assertThatThrownBy(append::join).hasCauseInstanceOf(NodeClosedException.class);
  }

  /** Regression: the read stopped in the middle of a snapshot, and returned no record. */
  @Test
  void shouldFailAReadThatSkipsInternalRecordsWhenItCloses() {
    // given: more internal records than one read of the storage returns
    ChaosLog stored = new ChaosLog();
    AtomicBoolean isClosing = new AtomicBoolean();
    List<Runnable> overtaken = new ArrayList<>();
    Callbacks callbacks = tasks -> tasks.forEach(isClosing.get() ? overtaken::add : Runnable::run);
    Replica replica =
        Replicas.lonely(Configs.of(1, 1, 10, 0), new SplittableRandom(1), stored::open, callbacks);
    for (int i = 0; i < 40; i++) {
      var append =
          replica
              .appends()
              .append(ProducerId.internal("p"), 0, i, RecordBodies.of(List.of(new byte[64 << 10])));
      workUntil(replica, append::isDone);
      append.join();
    }

    // when: the replica closes during the read, and its failure callback is delayed
    stored.watch(
        write -> {},
        entry -> {
          isClosing.set(true);
          replica.beginClose();
          workUntil(replica, replica::isClosed);
          isClosing.set(false);
        });
    CompletableFuture<ReadResult> read = replica.reader().read(0, ReadOptions.DEFAULT, nowNanos);
    overtaken.forEach(Runnable::run);

    // then
    assertThatThrownBy(read::join).hasCauseInstanceOf(NodeClosedException.class);
  }

  @Test
  void shouldFailASearchForTheLastTrimmedRecordAfterItHasClosed() {
    Replica replica = Replicas.lonely(Configs.of(1, 1, 10, 0), new SplittableRandom(1));
    replica.beginClose();
    workUntil(replica, replica::isClosed);

    CompletableFuture<Long> millis = replica.reader().lastTrimmedMillis();
    workUntil(replica, millis::isDone);

    assertThatThrownBy(millis::join).hasCauseInstanceOf(NodeClosedException.class);
  }

  private void workUntil(Replica replica, BooleanSupplier condition) {
    for (int round = 0; !condition.getAsBoolean(); round++) {
      assertThat(round).isLessThan(1000);
      nowNanos += Configs.ELECTION_NANOS / 10;
      replica.doWork(nowNanos);
    }
  }
}
