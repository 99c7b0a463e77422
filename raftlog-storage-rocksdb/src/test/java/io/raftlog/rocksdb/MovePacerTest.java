package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rests between moves in virtual time. */
class MovePacerTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long MINUTE = 60_000 * MILLISECOND;
  private static final long MOVE_NANOS = 40 * MILLISECOND;

  private long now;
  private long appendIntervalNanos = MILLISECOND;
  private long bytesPerAppend = 200;
  private boolean isDiskShort;
  private final MovePacer pacer = new MovePacer(() -> now, this::appendedBytes, () -> isDiskShort);

  private long appendedBytes() {
    return now / appendIntervalNanos * bytesPerAppend;
  }

  private void move(long nanos) {
    pacer.runMove(EntryMove.MAX_BYTES, () -> now += nanos);
  }

  /** Returns the number of moves. */
  private long reclaimForAMinute() {
    long moves = 0;
    for (long end = now + MINUTE; now < end; moves++) {
      move(MOVE_NANOS);
      while (pacer.restNanosUnlessBehind() > 0) {
        now += MILLISECOND;
      }
    }
    return moves;
  }

  @ParameterizedTest(name = "an append every {0} ms")
  @ValueSource(ints = {1, 10, 100, 500})
  void shouldUseAnEighthOfTheTimeWhileAppendsArrive(int intervalMillis) {
    appendIntervalNanos = intervalMillis * MILLISECOND;

    assertThat((double) reclaimForAMinute() * MOVE_NANOS / now).isBetween(0.12, 0.15);
  }

  @Test
  void shouldNotRestWithoutAppends() {
    bytesPerAppend = 0;

    assertThat(reclaimForAMinute()).isEqualTo(MINUTE / MOVE_NANOS);
  }

  @Test
  void shouldEndARestWhenTheDiskBecomesLow() {
    move(MOVE_NANOS);
    assertThat(pacer.restNanos()).isEqualTo(7 * MOVE_NANOS);

    isDiskShort = true;

    assertThat(pacer.restNanos()).isZero();
    assertThat(reclaimForAMinute()).isEqualTo(MINUTE / MOVE_NANOS);
  }

  @ParameterizedTest(name = "{0} MB/s")
  @ValueSource(ints = {5, 20, 50})
  void shouldFreeSpaceAsFastAsAQueueUsesIt(int megabytesPerSecond) {
    bytesPerAppend = megabytesPerSecond * 1000L;

    long freedBytes = reclaimForAMinute() * EntryMove.MAX_BYTES / 4;

    assertThat(appendedBytes() - freedBytes).isLessThanOrEqualTo(bytesPerAppend);
  }

  @Test
  void shouldNotCountSpaceThatWasFreedLongBeforeABurst() {
    assertThat(reclaimForAMinute()).isPositive();
    move(MOVE_NANOS);

    bytesPerAppend *= 2;

    assertThat(pacer.restNanosUnlessBehind()).isZero();
    assertThat(pacer.restNanos()).as("the rest of an erasure").isPositive();
  }

  @Test
  void shouldForgetEarlierMovesAndAppendsAfterAReset() {
    move(MINUTE);

    pacer.reset();
    move(MOVE_NANOS);

    assertThat(pacer.restNanosUnlessBehind()).isEqualTo(7 * MOVE_NANOS);
  }

  @Test
  void shouldLimitTheRestAfterAStalledMove() {
    move(MINUTE);

    assertThat(pacer.restNanos()).isEqualTo(5000 * MILLISECOND);
  }
}
