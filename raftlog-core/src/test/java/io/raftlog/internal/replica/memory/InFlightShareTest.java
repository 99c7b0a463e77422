package io.raftlog.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class InFlightShareTest {
  private static final long PIECE = InFlightShare.PIECE_BYTES;

  private final AtomicLong lendable = new AtomicLong(3 * PIECE);
  private final InFlightShare busy = new InFlightShare(new AtomicLong(PIECE), lendable);
  private final InFlightShare quiet = new InFlightShare(new AtomicLong(PIECE), lendable);

  @Test
  void shouldLendAllSharedCapacityToOneLog() {
    assertThat(busy.admits(4 * PIECE)).isTrue();
    assertThat(busy.admits(4 * PIECE + 1)).isFalse();
    // and: the other log keeps its reserved share
    assertThat(quiet.admits(PIECE)).isTrue();
    assertThat(quiet.admits(PIECE + 1)).isFalse();
  }

  @Test
  void shouldReturnUnusedCapacity() {
    // given
    assertThat(busy.admits(4 * PIECE)).isTrue();
    // when
    busy.giveBack(() -> 2 * PIECE);
    // then: the busy log keeps one spare piece for its next appends
    assertThat(quiet.admits(2 * PIECE)).isTrue();
    assertThat(quiet.admits(2 * PIECE + 1)).isFalse();
    // when
    busy.giveBack(() -> 0);
    quiet.giveBack(() -> 0);
    // then
    assertThat(lendable).hasValue(3 * PIECE);
  }

  @Test
  @Timeout(60)
  void shouldNeverExceedTheTotalInFlightCapacity() {
    // given: threads reserve capacity in two logs, while the test keeps returning unused capacity
    AtomicLong[] inFlight = {new AtomicLong(), new AtomicLong()};
    InFlightShare[] shares = {busy, quiet};
    AtomicLong admitted = new AtomicLong();
    AtomicLong most = new AtomicLong();
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (int caller = 0; caller < 4; caller++) {
      int log = caller % 2;
      SplittableRandom random = new SplittableRandom(caller);
      callers.add(
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 100_000; i++) {
                  long bytes = random.nextLong(1, 2 * PIECE);
                  if (shares[log].admits(inFlight[log].addAndGet(bytes))) {
                    most.accumulateAndGet(admitted.addAndGet(bytes), Math::max);
                    admitted.addAndGet(-bytes);
                  }
                  inFlight[log].addAndGet(-bytes);
                }
              }));
    }
    // when
    CompletableFuture<Void> all =
        CompletableFuture.allOf(callers.toArray(CompletableFuture[]::new));
    do {
      busy.giveBack(inFlight[0]::get);
      quiet.giveBack(inFlight[1]::get);
    } while (!all.isDone());
    all.join();
    // then
    assertThat(most.get()).isBetween(PIECE, 5 * PIECE);
    busy.giveBack(inFlight[0]::get);
    quiet.giveBack(inFlight[1]::get);
    assertThat(lendable).hasValue(3 * PIECE);
  }
}
