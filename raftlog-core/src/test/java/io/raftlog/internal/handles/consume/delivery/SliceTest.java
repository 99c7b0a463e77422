package io.raftlog.internal.handles.consume.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.consume.call.ConsumeCall;
import io.raftlog.internal.handles.consume.call.Handling;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the transitions of a slice. */
class SliceTest {
  private static final Slice.State WAITING = new Slice.Waiting(0, false, () -> {});

  private final Slice slice =
      new Slice(
          new ConsumeCall(
              null,
              null,
              SubscriptionId.of("billing"),
              ConsumeOptions.DEFAULT,
              Handling.ofRecords(record -> {})),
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

  private static Slice.State writing(Slice.Write what) {
    return new Slice.Writing(what, new CompletableFuture<>(), 0);
  }
}
