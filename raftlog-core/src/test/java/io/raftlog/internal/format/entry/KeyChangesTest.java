package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyChangesTest {
  private static final long AHEAD = 1L << 30;
  private static final long DAY_MILLIS = 86_400_000;

  private final SplittableRandom random = new SplittableRandom(1);

  private static KeyProgress progress(
      long sequence, LongStream hashes, LongFunction<KeyProgress.Key> keyOf) {
    return new KeyProgress(sequence, AHEAD, 0, 0, hashes.mapToObj(keyOf).toList());
  }

  @Test
  void shouldTurnAnyValueIntoAnyOther() {
    KeyProgress stored = null;
    for (long sequence = 1; sequence <= 500; sequence++) {
      double share = random.nextDouble();
      KeyProgress next =
          progress(
              sequence,
              LongStream.range(0, 80).filter(hash -> random.nextDouble() < share),
              hash ->
                  new KeyProgress.Key(
                      hash, random.nextInt(3), random.nextLong(2, 4), random.nextInt(3)));

      byte[] encoded = KeyChanges.between(stored, next).encode();
      stored = KeyChanges.decode(ByteBuffer.wrap(encoded)).applyTo(stored);

      assertThat(stored).isEqualTo(next);
    }
  }

  @Test
  void shouldLeaveOutTheKeysThatWaitUnchangedOrCatchUpTogether() {
    LongFunction<KeyProgress.Key> before =
        hash -> new KeyProgress.Key(hash, hash % 2 == 0 ? 10 : hash + 100, 9_000, 0);
    LongFunction<KeyProgress.Key> after =
        hash -> hash % 2 == 0 ? new KeyProgress.Key(hash, 20, 9_000, 0) : before.apply(hash);

    KeyChanges changes =
        KeyChanges.between(
            progress(1, LongStream.range(0, 1_000), before),
            progress(2, LongStream.range(1, 1_000), after));

    assertThat(changes)
        .isEqualTo(new KeyChanges(1, 2, AHEAD, 0, 0, 10, 20, List.of(0L), List.of()));
  }

  @Test
  void shouldFitAReplacementOfAllKeysIntoTheBytesThatItAllows() {
    KeyChanges changes = KeyChanges.between(scattered(1), scattered(2));

    assertThat(changes.encodedBytes()).isLessThan(KeyProgress.MAX_KEYS * KeyChanges.BYTES_PER_KEY);
  }

  private KeyProgress scattered(long sequence) {
    return progress(
        sequence,
        random.longs(KeyProgress.MAX_KEYS, 0, 1L << 32).distinct(),
        hash ->
            new KeyProgress.Key(
                hash, random.nextLong(AHEAD), AHEAD, 1 + random.nextLong(DAY_MILLIS)));
  }
}
