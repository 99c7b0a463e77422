package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.replica.memory.MemoryBudget;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests that a 32 MiB tail cache shrinks while no reader needs it, and grows again on a miss. Each
 * entry holds one record and occupies 1 MiB.
 */
class UnreadCacheTest {
  private final ByteBuffer body = ByteBuffer.allocate(1 << 20);
  private TailCache cache = new TailCache(32 << 20, MemoryBudget.unlimited().newest(), 1);

  @Test
  void shouldShrinkAfterTwiceItsCapacityIsAppendedWithoutAMiss() {
    assertThat(keptAfter(63, 0)).isEqualTo(32);
    assertThat(keptAfter(1, 0)).isEqualTo(2);
  }

  @Test
  void shouldGrowForAReaderThatIsCloseBehind() {
    assertThat(keptAfter(200, 0)).isEqualTo(2);

    assertThat(cache.holding(180)).isNull();

    assertThat(keptAfter(1_000, 0)).isEqualTo(32);
    assertThat(keptAfter(24, 0)).isEqualTo(2);
  }

  @Test
  void shouldStaySmallForReadersAtTheEndOrFarBehind() {
    assertThat(keptAfter(200, 0)).isEqualTo(2);

    assertThat(cache.holding(199)).isNotNull();
    assertThat(cache.holding(100)).isNull();

    assertThat(keptAfter(10, 0)).isEqualTo(2);
  }

  @Test
  void shouldKeepWhatAFollowerLacksUpToItsCapacity() {
    assertThat(keptAfter(200, 10)).isEqualTo(10);
    assertThat(keptAfter(200, 50)).isEqualTo(32);
  }

  @Test
  void shouldKeepAllThatFitsWhenItWasEnlarged() {
    cache = new TailCache(33 << 20, MemoryBudget.unlimited().newest(), 1);
    assertThat(keptAfter(200, 0)).isEqualTo(33);
  }

  private long keptAfter(int entries, int followerLag) {
    for (int i = 0; i < entries; i++) {
      long index = cache.toIndex() + 1;
      cache.append(
          LogEntry.seal(
              new EntryHeader(EntryKind.RECORDS, body.limit(), 1, index, 1, index - 1, 0, 0),
              body));
      cache.evict(index, index - followerLag);
    }
    return cache.bytes() >> 20;
  }
}
