package io.raftlog.internal.consumer.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.GroupMarks.Progress;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a new slice takes over from the slices of an earlier count. */
class OldSlicesTest {
  private static final long COMMITTED = 10;

  private static Progress waiting(int index, long ahead, List<KeyProgress.Key> keys) {
    long oldest = keys.get(0).first();
    return new Progress(2, index, oldest, new KeyProgress(7, ahead, oldest, 0, keys));
  }

  private static KeyProgress takeOver(int index, int count, Progress... marks) {
    return new OldSlices(List.of(marks), COMMITTED)
        .progressOf(index, count, COMMITTED, KeyProgress.FEW_KEYS);
  }

  @Test
  void shouldContinueWhereTheSlowestOldSliceWasWithItsOwnKeysDue() {
    List<KeyProgress.Key> keys =
        List.of(
            new KeyProgress.Key(0, 10, 50, 99),
            new KeyProgress.Key(2, 20, 60, 0),
            new KeyProgress.Key(6, 900, 950, 0));

    KeyProgress progress = takeOver(0, 3, waiting(0, 1_000, keys), new Progress(2, 1, 800));

    assertThat(progress.ahead()).isEqualTo(800);
    assertThat(progress.keys()).containsExactly(new KeyProgress.Key(0, 10, 50, 0));
  }

  @Test
  void shouldIgnoreOnlyTheOldSlicesThatHaveNoneOfItsRecords() {
    Progress first = waiting(0, 1_000, List.of(new KeyProgress.Key(0, 10, 50, 0)));

    assertThat(takeOver(2, 4, first).ahead()).isEqualTo(1_000);
    assertThat(takeOver(1, 4, first)).isNull();
    assertThat(takeOver(2, 3, first)).isNull();
  }

  @Test
  void shouldStopBeforeTheFirstKeyBeyondTheLimit() {
    List<KeyProgress.Key> even = keys(0);
    List<KeyProgress.Key> odd = keys(3);

    KeyProgress progress = takeOver(0, 3, waiting(0, 1 << 30, even), waiting(1, 1 << 30, odd));

    assertThat(progress.keys()).hasSize(KeyProgress.FEW_KEYS);
    assertThat(progress.ahead()).isEqualTo(COMMITTED + 3L * KeyProgress.FEW_KEYS);
  }

  private static List<KeyProgress.Key> keys(long firstHash) {
    return LongStream.iterate(firstHash, hash -> hash + 6)
        .limit(KeyProgress.FEW_KEYS)
        .mapToObj(hash -> new KeyProgress.Key(hash, COMMITTED + hash, COMMITTED + hash, 0))
        .toList();
  }
}
