package io.raftlog.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogOptions;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapSharesTest {
  private static final long MIB = 1 << 20;

  @Test
  void shouldGiveASingleLogItsConfiguredInFlightLimit() {
    LogOptions options = LogOptions.builder().maxInFlightBytes(16 * MIB).build();

    HeapShares shares = new HeapShares(List.of(options), 256 * MIB);

    assertThat(shares.maxFollowerBytes()).isEqualTo(16 * MIB);
    assertThat(shares.inFlightBytesOfOne(options)).isEqualTo(16 * MIB);
  }

  @Test
  void shouldDivideASmallHeapAmongManyLogs() {
    LogOptions options = LogOptions.builder().maxInFlightBytes(16 * MIB).build();

    HeapShares shares = new HeapShares(Collections.nCopies(24, options), 256 * MIB);

    assertThat(24 * shares.maxFollowerBytes()).isBetween(24 * MIB, 32 * MIB);
    assertThat(24 * shares.inFlightBytesOfOne(options)).isBetween(31 * MIB, 32 * MIB);
  }

  @Test
  void shouldRaiseTheMemoryBudgetWhenMaxInFlightBytesExceedsTheDefault() {
    long asked = LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES + 100 * MIB;
    LogOptions options = LogOptions.builder().maxInFlightBytes(asked).build();

    HeapShares shares = new HeapShares(List.of(options, LogOptions.DEFAULT), 256 * MIB);

    assertThat(shares.inFlightBytesOfOne(options)).isEqualTo((32 + 100) * MIB / 2);
  }
}
