package io.raftlog.internal.consumer.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.consumer.failures.AttemptMarker.Kind;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how an attempt marker encodes a record's backoff for the slice's next owner. */
class AttemptMarkerTest {
  private static final long NOW = 1_800_000_000_000L;

  @Test
  void shouldKeepTheEncodingOfABackoff() {
    // A one-minute wait uses unit code 4, which is 256 ms. The due time is 7,031,250,235 units.
    long due = 7_031_250_235L & 0x7fff;
    long nonce = (0x9E3779L << 39) | (3L << 30) | (4L << 25) | (due << 10) | 77;

    assertThat(new AttemptMarker(Kind.BACKOFF, 3, NOW + 60_000).encode(0, 1024 + 77, NOW))
        .isEqualTo(nonce);
    assertThat(AttemptMarker.decode(nonce, 0, NOW))
        .isEqualTo(new AttemptMarker(Kind.BACKOFF, 3, NOW + 60_160));
    assertThat(AttemptMarker.decode(nonce | (1L << 29), 0, NOW).kind()).isEqualTo(Kind.POSTPONED);
    assertThat(AttemptMarker.decode(nonce, 1, NOW)).isEqualTo(AttemptMarker.NONE);
  }

  @Test
  void shouldNeverShortenAWaitAndLengthenItByAtMostOnePercent() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long now = NOW + random.nextInt();
      long wait = (long) Math.pow((double) TimeUnit.DAYS.toMillis(1), random.nextDouble());
      long nonce = new AttemptMarker(Kind.BACKOFF, 1, now + wait).encode(i, random.nextLong(), now);

      long due = AttemptMarker.decode(nonce, i, now + random.nextLong(wait)).dueMillis();

      assertThat(due - now).isBetween(wait, wait + wait / 100 + 16);
    }
  }

  @Test
  void shouldBoundTheWaitWhateverTheNextOwnersClockSays() {
    long nonce = new AttemptMarker(Kind.BACKOFF, 1, NOW + 60_000).encode(0, 1, NOW);
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long now = NOW + random.nextInt();

      assertThat(AttemptMarker.decode(nonce, 0, now).dueMillis() - now).isLessThan(3 * 60_000);
    }
  }

  @Test
  void shouldGiveCompetingClaimsAllRandomBits() {
    AttemptMarker wait = new AttemptMarker(Kind.BACKOFF, 2, NOW);

    assertThat(wait.afterClaim(true, NOW - 1)).isEqualTo(new AttemptMarker(Kind.CLEAN, 2));
    assertThat(wait.afterClaim(true, NOW)).isEqualTo(new AttemptMarker(Kind.WORKING, 2));
  }
}
