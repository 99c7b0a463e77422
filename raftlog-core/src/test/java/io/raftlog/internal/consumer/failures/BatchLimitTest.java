package io.raftlog.internal.consumer.failures;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** Runs modelled handlers on an endless backlog. */
class BatchLimitTest {
  private static final int MAX = 256;
  private static final ConsumeOptions WITH_TIMEOUT =
      ConsumeOptions.DEFAULT.withSlices(16).withHandlerTimeout(Duration.ofSeconds(1));

  private BatchLimit limit = new BatchLimit(MAX, ConsumeOptions.DEFAULT);
  private long handled;
  private long totalMillis;

  @Test
  void shouldDoubleFromOneRecordAfterEachIsolatedFailure() {
    for (int i = 0; i < 3; i++) {
      call(1, 0, size -> 500);

      assertThat(call(10, MAX, size -> 1)).containsExactly(1, 2, 4, 8, 16, 32, 64, 128, 256, 256);
    }
  }

  @Test
  void shouldDeliverABatchSinglyAfterASlowFailure() {
    call(1, 0, size -> 1_000);

    assertThat(call(MAX, MAX, size -> 5)).containsOnly(1);
    assertThat(limit.records()).isEqualTo(MAX);
  }

  @Test
  void shouldRecoverInAFewCallsIfEveryCallIsSlow() {
    call(1, 0, size -> 2_000);

    assertThat(call(17, MAX, size -> 2_000)).endsWith(MAX);
  }

  @Test
  void shouldKeepTheRateOfAHandlerThatRejectsLargeBatches() {
    call(2_000, 100, size -> 50);

    assertThat(handled / 2_000).isGreaterThanOrEqualTo(60);
  }

  @Test
  void shouldSpendLittleTimeInDeadlocks() {
    call(100_000, 1, size -> size > 1 ? 1_000 : 1);

    assertThat(totalMillis).isLessThan(110_000);
  }

  @Test
  void shouldReturnToFullBatchesWhenDeadlocksEnd() {
    call(MAX + 2, 1, size -> size > 1 ? 60_000 : 100);

    assertThat(call(310, MAX, size -> 100)).endsWith(MAX);
  }

  @Test
  void shouldLiftTheCapWhenARecordFailsAlone() {
    call(4, 1, size -> size > 1 ? 500 : 1);

    limit.recordFailed();

    assertThat(call(4, MAX, size -> 1)).containsExactly(1, 2, 4, 8);
  }

  @Test
  void shouldFitBatchesIntoHalfOfTheTimeout() {
    limit = new BatchLimit(MAX, WITH_TIMEOUT);

    assertThat(call(3, MAX, size -> 5 * size)).containsExactly(64, 100, 100);
    assertThat(call(3, MAX, size -> size)).containsExactly(100, 200, 256);
  }

  @Test
  void shouldNotShrinkBatchesWhoseFixedCostIsCloseToTheTimeout() {
    limit = new BatchLimit(MAX, WITH_TIMEOUT);

    assertThat(call(10, MAX, size -> 900)).containsOnly(64);
  }

  @Test
  void shouldHalveALargeBatchThatExceedsTheHandlersOwnTimeout() {
    limit = new BatchLimit(MAX, ConsumeOptions.DEFAULT.withSlices(16));

    assertThat(call(9, 150, size -> 1_000 + 5 * size))
        .containsExactly(256, 1, 1, 1, 1, 1, 128, 128, 128);
  }

  @Test
  void shouldNotAddRecordsToAPostponedBatch() {
    limit.batchPostponed(10, 1_000, 0);

    assertThat(limit.records()).isEqualTo(10);
  }

  @Test
  void shouldHalveAPostponedBatchWhileItIsLargeAndRecoverAfterTheOutage() {
    limit = new BatchLimit(MAX, ConsumeOptions.DEFAULT.withSlices(64));

    for (int expected : new int[] {128, 64, 32, 16, 16}) {
      limit.batchPostponed(limit.records(), 0, 0);
      assertThat(limit.records()).isEqualTo(expected);
    }

    assertThat(call(8, MAX, size -> 1)).endsWith(MAX);
  }

  @Test
  void shouldHalveAPostponedBatchUntilItFitsTheSlicesShareOfBytes() {
    limit = new BatchLimit(MAX, ConsumeOptions.DEFAULT.withSlices(8));

    for (int expected : new int[] {128, 64, 52, 52}) {
      limit.batchPostponed(limit.records(), 10_000L * limit.records(), 0);
      assertThat(limit.records()).isEqualTo(expected);
    }
  }

  @Test
  void shouldRedeliverAPostponedRecordThatExceedsTheSlicesShareOfBytes() {
    limit.batchPostponed(1, 8 << 20, 0);

    assertThat(limit.records()).isEqualTo(1);
  }

  @Test
  void shouldEndBatchesBeforeAPostponedRecordAndThenRecover() {
    limit.recordPostponed(50);

    assertThat(call(7, MAX, size -> 1)).containsExactly(50, 50, 50, 50, 100, 200, MAX);
  }

  @Test
  void shouldNotProlongTheCapIfARecordIsPostponedWhileItLasts() {
    limit.recordPostponed(100);
    call(1, MAX, size -> 1);

    limit.recordPostponed(10);

    assertThat(call(6, MAX, size -> 1)).containsExactly(10, 10, 10, 10, 20, 40);
  }

  /** Makes calls that fail with more than {@code maxSize} records, and returns their sizes. */
  private List<Integer> call(int calls, int maxSize, IntUnaryOperator millisOfSize) {
    List<Integer> sizes = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      int size = limit.records();
      long millis = millisOfSize.applyAsInt(size);
      sizes.add(size);
      totalMillis += millis;
      if (size > maxSize) {
        limit.batchFailed(size, MILLISECONDS.toNanos(millis));
      } else {
        limit.callSucceeded(size, MILLISECONDS.toNanos(millis));
        handled += size;
      }
    }
    return sizes;
  }
}
