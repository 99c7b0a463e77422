package io.raftlog.internal.consumer.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.ConsumeOptions;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the transitions and the buffered records of a slice. */
class SliceTest {
  private static final Slice.State WAITING = new Slice.Waiting(0, false, () -> {});

  private final Slice slice =
      new Slice(
          new ConsumeCall(
              null,
              null,
              SubscriptionId.of("billing"),
              ConsumeOptions.DEFAULT,
              new Handling(4, records -> {})),
          0,
          1);

  @Test
  void shouldRejectAWaitDuringAWrite() {
    slice.enter(writing(Slice.Write.CLAIM));

    assertThatIllegalStateException().isThrownBy(() -> slice.enter(WAITING));
  }

  @Test
  void shouldInterruptAWaitOnlyToStoreAMarker() {
    slice.enter(WAITING);

    assertThatIllegalStateException()
        .isThrownBy(() -> slice.enter(writing(Slice.Write.DEAD_LETTER)));
    slice.enter(writing(Slice.Write.MARKER));
    assertThat(slice.isWriting(Slice.Write.MARKER)).isTrue();
  }

  @Test
  void shouldKeepTheFirstReasonForItsRetirement() {
    slice.retire(Slice.RetireReason.FENCED);
    slice.retire(Slice.RetireReason.UNASSIGNED);

    assertThat(slice.retireReason()).isEqualTo(Slice.RetireReason.FENCED);
  }

  @Test
  void shouldFillABatchFromSeveralReadsAndReleaseOnlyTheHandledReads() {
    List<Integer> released = new ArrayList<>();
    slice.received(List.of(record(0, 0)), 5, () -> released.add(1));
    slice.received(List.of(record(6, 0), record(7, 0)), 10, () -> released.add(2));
    slice.received(List.of(record(11, 0), record(14, 0)), 20, () -> released.add(3));

    assertThat(slice.nextRecords()).extracting(LogRecord::offset).containsExactly(0L, 6L, 7L, 11L);
    assertThat(slice.offsetAfter(4)).isEqualTo(14);
    slice.advancePast(11);
    assertThat(released).containsExactly(1, 2);
    assertThat(slice.nextRecords()).extracting(LogRecord::offset).containsExactly(14L);
  }

  @Test
  void shouldCountKeysAndHeadersTowardsTheSizeOfABatch() {
    for (long offset = 0; offset < 4; offset++) {
      slice.received(List.of(record(offset, 512 << 10)), offset + 1, () -> {});
    }

    assertThat(slice.nextRecords()).hasSize(2);
  }

  @Test
  void shouldDeliverAnOversizedRecordAlone() {
    slice.received(List.of(record(0, 2 << 20)), 1, () -> {});
    slice.received(List.of(record(1, 0)), 2, () -> {});

    assertThat(slice.nextRecords()).hasSize(1);
  }

  /** Returns a record whose key, header and payload each have the given size. */
  private static LogRecord record(long offset, int bytes) {
    ByteBuffer part = ByteBuffer.allocate(bytes);
    return new LogRecord(offset, 0, "p", offset, part, List.of(new Header("h", part)), part);
  }

  private static Slice.State writing(Slice.Write what) {
    return new Slice.Writing(what, new CompletableFuture<>(), 0);
  }
}
