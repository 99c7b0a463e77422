package io.raftlog.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** The senders call the handler themselves. Latencies have only lower bounds, as a host may lag. */
class LiveLoadTest {
  private static final Payloads PAYLOADS = new Payloads(100);

  private LiveLoad load;

  /** Delivers a record, and may block. */
  private interface Delivery {
    void deliver(long number, Runnable handle) throws InterruptedException;
  }

  @Test
  void shouldCountABlockedSendForEveryRecordThatBecameDueMeanwhile() throws Exception {
    Histogram latencies =
        run(
            Row.PIPELINE_PACED,
            100,
            (number, handle) -> {
              Thread.sleep(number == 0 ? 200 : 0);
              handle.run();
            });

    // Only the first send blocked. The last record was due 99 ms after the first.
    assertThat(latencies.getMinValue()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(latencies.getTotalCount()).isEqualTo(90);
  }

  @Test
  void shouldSendAtALoweredRate() throws Exception {
    run(Row.LIVE_PACED, 3, (number, handle) -> handle.run());
    load.pace(20);
    long startNanos = System.nanoTime();

    load.run();

    // The third record is due after 100 ms, instead of 4 ms at the row's own rate.
    assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(100_000_000);
  }

  @Test
  void shouldNotTimeRedeliveries() throws Exception {
    assertThat(run(Row.LIVE_PACED, 10, LiveLoadTest::twice).getTotalCount()).isEqualTo(9);
  }

  @Test
  void shouldFailIfTheExactlyOncePipelineDuplicatesARecord() {
    assertThatIllegalStateException()
        .isThrownBy(() -> run(Row.PIPELINE, 10, LiveLoadTest::twice))
        .withMessage("10 records were duplicated");
  }

  @Test
  void shouldFailIfARecordIsLost() {
    Delivery losing =
        (number, handle) -> {
          if (number != 3) {
            handle.run();
          }
        };

    assertThatIllegalStateException()
        .isThrownBy(() -> run(Row.LIVE, 2 * Source.KEYS, losing))
        .withMessageStartingWith("1 records were lost");
  }

  @Test
  void shouldFailIfAnAppendFails() {
    Source.Sender failing =
        (key, payload) -> CompletableFuture.failedFuture(new IllegalStateException("no disk"));

    assertThatIllegalStateException()
        .isThrownBy(new LiveLoad(Row.LIVE, 1, PAYLOADS, failing)::run)
        .withMessageContaining("no disk");
  }

  private static void twice(long unusedNumber, Runnable handle) {
    handle.run();
    handle.run();
  }

  private Histogram run(Row row, int records, Delivery delivery) throws InterruptedException {
    load =
        new LiveLoad(
            row,
            records,
            PAYLOADS,
            (key, payload) -> {
              ByteBuffer buffer = ByteBuffer.wrap(payload);
              delivery.deliver(Payloads.numberOf(buffer), () -> load.handle(buffer));
              return CompletableFuture.completedFuture(null);
            });
    return load.run();
  }
}
