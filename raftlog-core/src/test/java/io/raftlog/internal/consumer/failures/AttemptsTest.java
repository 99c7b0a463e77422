package io.raftlog.internal.consumer.failures;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.delivery.FakePorts;
import io.raftlog.internal.consumer.failures.AttemptMarker.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which markers a slice stores while it examines its records. */
class AttemptsTest {
  private final Attempts attempts =
      new Attempts(FakePorts.call(ConsumeOptions.DEFAULT, Map.of("endOffset", none -> 10_000L)));
  private final List<Long> markedSingly = new ArrayList<>();
  private final List<Long> markedTogether = new ArrayList<>();

  @Test
  void shouldStoreEachAttemptOnAFastNetwork() {
    examine(1, 100);

    assertThat(markedSingly).hasSize(256);
    assertThat(markedTogether).isEmpty();
  }

  /** Regression: with few records in each read, a slow link needed minutes for 256 records. */
  @Test
  void shouldDoubleTheRecordsOfEachMarkerOnAVerySlowNetwork() {
    examine(700, 1);

    assertThat(markedSingly).hasSize(16);
    assertThat(markedTogether).containsExactly(16L, 32L, 64L, 128L);
  }

  private void examine(long markerMillis, int recordsPerRead) {
    attempts.inherit(new AttemptMarker(Kind.WORKING, 0), 0);
    for (long offset = 0; attempts.isExamining(offset); ) {
      int records = Math.min(recordsPerRead, attempts.suspectsPerCall(offset));
      if (attempts.isSuspect(offset)) {
        Kind kind = attempts.markerForDelivery(offset, records).kind();
        (kind == Kind.CALLING ? markedSingly : markedTogether).add(offset);
        attempts.markerStored(MILLISECONDS.toNanos(markerMillis));
      }
      attempts.succeeded(offset, records, 0);
      offset += records;
    }
  }
}
