package io.raftlog.benchmarks.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.benchmarks.contender.Payloads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PipelineChecksTest {
  @Test
  void shouldIgnoreRedeliveriesAndReportSkippedRecords() {
    Arrivals arrivals = new Arrivals();
    IntStream.of(1, 0, 0, Arrivals.KEYS).forEach(arrivals::add);
    assertThat(arrivals).returns(3L, Arrivals::count).returns(0L, Arrivals::skipped);

    arrivals.add(1 + 2 * Arrivals.KEYS);

    assertThat(arrivals.skipped()).isOne();
    assertThatIllegalStateException()
        .isThrownBy(() -> arrivals.await(1))
        .withMessageContaining("lost");
  }

  @Test
  void shouldTimeABacklogUntilItsLastRecordIsHandled() {
    int records = 2 * Arrivals.KEYS + 5;
    Arrivals arrivals = new Arrivals(records);
    // The first key lags, so the last record to arrive does not have the highest number.
    IntStream.range(0, records).filter(n -> n != 2 * Arrivals.KEYS).forEach(arrivals::add);

    long before = System.nanoTime() - arrivals.firstNanos();
    arrivals.add(2 * Arrivals.KEYS);
    long after = System.nanoTime() - arrivals.firstNanos();

    assertThat(arrivals.elapsedNanos()).isBetween(before, after);
  }

  @Test
  void shouldWriteABacklogOfTheGivenSizeAndNeverAheadOfItsSchedule() throws InterruptedException {
    List<Long> sentNanos = new ArrayList<>();
    Clients.Sender sender =
        (key, payload) -> {
          sentNanos.add(System.nanoTime());
          return CompletableFuture.completedFuture(null);
        };
    long startNanos = System.nanoTime();

    new FixedRate(new Source(new Payloads(100), 1), sender, 1_000).sendUpTo(200);

    assertThat(sentNanos).hasSize(200);
    assertThat(IntStream.range(0, 200))
        .allMatch(n -> sentNanos.get(n) - startNanos >= TimeUnit.MILLISECONDS.toNanos(n));
  }
}
