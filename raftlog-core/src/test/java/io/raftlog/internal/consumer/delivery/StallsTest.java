package io.raftlog.internal.consumer.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.Timings;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests which writes count as a stall of the instance. */
class StallsTest {
  private final Slice slice = new Slice(FakePorts.call(ConsumeOptions.DEFAULT, Map.of()), 0, 1);

  @Test
  void shouldReportAnOldCommitOnlyWhileItIsUnacknowledged() {
    CompletableFuture<Runnable> commit = new CompletableFuture<>();
    slice.claim.commitInFlight = new Slice.Writing(Slice.Write.COMMIT, commit, 0);
    assertThat(Stalls.ofInstance(slice, Timings.SLOW_NANOS)).contains("not been acknowledged");

    commit.complete(() -> {});

    assertThat(Stalls.ofInstance(slice, Timings.SLOW_NANOS)).isNull();
  }
}
