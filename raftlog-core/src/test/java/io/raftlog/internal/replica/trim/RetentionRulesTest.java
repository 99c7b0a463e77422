package io.raftlog.internal.replica.trim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetentionRulesTest {
  private static final int ENTRIES = 50_000;

  @Test
  void shouldLengthenWithoutLiftingAMaximumSize() {
    Retention day = Retention.ofAge(Duration.ofDays(1));
    Retention week = Retention.ofAge(Duration.ofDays(7));
    Retention[][] currentWantedAndResult = {
      {day, week, week},
      {week, day, week},
      {day.withMaxBytes(50), week.withMaxBytes(90), week.withMaxBytes(50)},
      {day, Retention.ofMaxBytes(20), day.withMinBytes(20)},
      {day.withMaxBytes(50), Retention.ofMaxBytes(20), day.withMinBytes(20).withMaxBytes(50)},
      {day.withMaxBytes(50), Retention.ofMaxBytes(90), Retention.ofMaxBytes(50)},
      {Retention.ofMaxBytes(50), Retention.FOREVER, Retention.ofMaxBytes(50)},
      {Retention.FOREVER, Retention.ofMaxBytes(20), Retention.FOREVER}
    };

    for (Retention[] row : currentWantedAndResult) {
      assertThat(RetentionRules.lengthened(row[0], row[1])).isEqualTo(row[2]);
      assertThat(RetentionRules.lengthened(row[2], row[1])).isEqualTo(row[2]);
    }
  }

  @Test
  void shouldRetainTheConfiguredAmountAndAtMostASixteenthMore() {
    // given: one record per entry, with bursts, pauses and widely varying sizes
    SplittableRandom random = new SplittableRandom(1);
    SparseIndex marks = new SparseIndex();
    long[] bytes = new long[ENTRIES + 1];
    long[] times = new long[ENTRIES + 1];
    for (int i = 1; i <= ENTRIES; i++) {
      int length = 100 + random.nextInt(1 << random.nextInt(20));
      bytes[i] = bytes[i - 1] + length;
      times[i] = times[i - 1] + 1 + random.nextLong(1L << random.nextInt(36));
      marks.add(new EntryHeader(EntryKind.RECORDS, length, 1, i, 1, i - 1, 0, times[i]));
    }
    long now = times[ENTRIES];

    for (int kept = 1; kept < ENTRIES; kept += 1 + kept / 50) {
      long size = bytes[ENTRIES] - bytes[ENTRIES - kept];
      long age = now - times[ENTRIES - kept];

      // when
      int bySize =
          (int) RetentionRules.startOffset(Retention.ofMinBytes(size), marks, now, Long.MAX_VALUE);
      int byAge =
          (int)
              RetentionRules.startOffset(
                  Retention.ofAge(Duration.ofNanos(age)), marks, now, Long.MAX_VALUE);
      Retention capped = Retention.ofAge(Duration.ofDays(36_500)).withMaxBytes(size);
      int byCeiling = (int) RetentionRules.startOffset(capped, marks, now, 0);

      // then
      assertThat(bytes[ENTRIES] - bytes[byCeiling]).isBetween(size - size / 16, size);
      assertThat(bytes[ENTRIES] - bytes[bySize]).isBetween(size, size + size / 16);
      assertThat(now - times[byAge]).isBetween(age, age + age / 16);
    }
    assertThat(RetentionRules.startOffset(Retention.FOREVER, marks, now, Long.MAX_VALUE)).isZero();
    assertThat(
            IntStream.rangeClosed(0, ENTRIES)
                .mapToObj(index -> marks.floor(Mark::index, index))
                .distinct()
                .count())
        .isLessThan(1000);
  }
}
