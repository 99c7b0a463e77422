package io.raftlog.internal.replica.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.raftlog.AppendResult;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.replica.Configs;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.shared.writes.StoredFuture;
import io.raftlog.internal.support.StalledWaiter;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

class AppendAccumulatorTest {
  private static final ProducerId P = ProducerId.of("p");

  private final AppendAccumulator accumulator =
      new AppendAccumulator(Configs.single(), MemoryBudget.unlimited(), () -> {});

  @Test
  void shouldDrainAheadOfAQueuedCallerThatCannotRun() throws Exception {
    append(0, 700, 'a');
    Field lock = AppendAccumulator.class.getDeclaredField("lock");
    lock.setAccessible(true);

    StalledWaiter.assertOvertakenBy(
        (ReentrantLock) lock.get(accumulator),
        () -> assertThat(bodyOf(takeOne().encoded())).hasSize(700));
  }

  @Test
  void shouldNotChangeAnEncodedBatchWhenItsBufferIsReused() {
    // given
    append(0, 700, 'a');
    AppendBatch first = takeOne();
    ByteBuffer encoded = first.encoded();
    // when
    append(1, 600, 'b');
    ByteBuffer second = takeOne().encoded();
    // then
    assertThat(bodyOf(encoded)).hasSize(700).containsOnly('a');
    assertThat(bodyOf(second)).hasSize(600).containsOnly('b');
    assertThat(second.limit()).isLessThan(encoded.limit());
    assertThat(first.encoded()).isSameAs(encoded);
  }

  @Test
  void shouldStartWithAnEmptyHeaderWhenABufferIsReused() {
    // given
    append(0, 700, 'a');
    AppendBatch first = takeOne();
    ByteBuffer unused = first.encoded();
    // when
    append(1, 600, 'b');
    // then
    byte[] header = new byte[EntryLayout.HEADER_BYTES];
    takeOne().encoded().get(header);
    assertThat(header).containsOnly(0);
  }

  @Test
  void shouldNotReuseTheBufferOfABatchThatIsNotEncodedYet() {
    // given
    append(0, 700, 'a');
    AppendBatch first = takeOne();
    // when
    append(1, 700, 'b');
    AppendBatch second = takeOne();
    // then
    assertThat(bodyOf(first.encoded())).containsOnly('a');
    assertThat(bodyOf(second.encoded())).containsOnly('b');
  }

  @Test
  void shouldNotRetainTheBufferOfALargeBatch() {
    // given
    List<byte[]> kept = new ArrayList<>();
    byte[] longestKept = new byte[AppendBatch.MAX_KEPT_BUFFER_BYTES];
    AppendBatch usual = new AppendBatch(longestKept, kept::add);
    AppendBatch longer = new AppendBatch(new byte[AppendBatch.MAX_KEPT_BUFFER_BYTES], kept::add);
    byte[] payload = new byte[AppendBatch.MAX_KEPT_BUFFER_BYTES];
    Arrays.fill(payload, (byte) 'a');
    // when
    PendingAppend.Records unused =
        longer.add(
            P,
            0,
            0,
            RecordBodies.of(List.of(payload)),
            payload.length,
            AppendCaller.completing(new StoredFuture<>()));
    // then
    assertThat(bodyOf(longer.encoded())).isEqualTo(payload);
    assertThat(kept).isEmpty();
    assertThat(usual.encoded().remaining()).isEqualTo(EntryLayout.HEADER_BYTES);
    assertThat(kept).containsExactly(longestKept);
  }

  @Test
  void shouldReleaseTheBufferOfAnEncodedBatch() {
    // given
    List<WeakReference<byte[]>> buffers = new ArrayList<>();
    AppendBatch batch =
        new AppendBatch(new byte[1 << 20], buffer -> buffers.add(new WeakReference<>(buffer)));
    // when
    ByteBuffer encoded = batch.encoded();
    // then
    await()
        .until(
            () -> {
              System.gc();
              return buffers.get(0).refersTo(null);
            });
    assertThat(batch.encoded()).isSameAs(encoded);
  }

  @Test
  void shouldNotGrowTheBufferOfEachBatchInABurst() {
    // given
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int recordBytes = Configs.MAX_BATCH_BYTES / 6;
    int records = 80;
    RecordBodies record = RecordBodies.of(List.of(new byte[recordBytes]));
    append(0, recordBytes, 'a');
    // when
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int sequence = 1; sequence <= records; sequence++) {
      var unused = accumulator.append(P, 0, sequence, record);
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    // then
    assertThat(accumulator.inFlightBytes()).isGreaterThan((records + 1L) * recordBytes);
    assertThat(allocated).isLessThan(2L * records * recordBytes);
  }

  @Test
  void shouldHandOverALargeBacklogInSeveralRounds() {
    // given
    long payload = Configs.MAX_BATCH_BYTES / 2;
    for (int i = 0; i < 10; i++) {
      append(i, (int) payload, 'a');
    }
    // when, then
    List<AppendBatch> taken = new ArrayList<>();
    accumulator.drainTo(taken, 3 * payload);
    assertThat(taken).hasSize(3);
    assertThat(accumulator.waitingBytes()).isGreaterThan(7 * payload);
    accumulator.drainTo(taken, Long.MAX_VALUE);
    assertThat(taken).hasSize(10);
    assertThat(accumulator.waitingBytes()).isZero();
  }

  @Test
  void shouldKeepAppendsWhenTheHandoverRunsOutOfMemory() {
    // given
    for (int i = 0; i < 4; i++) {
      append(i, Configs.MAX_BATCH_BYTES / 2, 'a');
    }
    List<AppendBatch> taken =
        new ArrayList<>() {
          private static final long serialVersionUID = 1;

          @Override
          public boolean add(AppendBatch batch) {
            if (size() == 2) {
              throw new OutOfMemoryError("Java heap space");
            }
            return super.add(batch);
          }
        };
    // when
    assertThatThrownBy(() -> accumulator.drainTo(taken, Long.MAX_VALUE))
        .isInstanceOf(OutOfMemoryError.class);
    // then
    List<AppendBatch> others = new ArrayList<>();
    accumulator.drainTo(others, Long.MAX_VALUE);
    assertThat(others).hasSize(2).doesNotContainAnyElementsOf(taken);
    assertThat(accumulator.waitingBytes()).isZero();
  }

  private void append(long sequence, int bytes, char content) {
    byte[] payload = new byte[bytes];
    Arrays.fill(payload, (byte) content);
    CompletableFuture<AppendResult> future =
        accumulator.append(P, 0, sequence, RecordBodies.of(List.of(payload)));
    assertThat(future).isNotDone();
  }

  private AppendBatch takeOne() {
    List<AppendBatch> batches = new ArrayList<>();
    accumulator.drainTo(batches, Long.MAX_VALUE);
    assertThat(batches).hasSize(1);
    return batches.get(0);
  }

  private static byte[] bodyOf(ByteBuffer encoded) {
    RunCursor run = new RunCursor(encoded.duplicate());
    assertThat(run.nextRun()).isTrue();
    ByteBuffer body = run.body(run.recordsFrom());
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    return bytes;
  }
}
