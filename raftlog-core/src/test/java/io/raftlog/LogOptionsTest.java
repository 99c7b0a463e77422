package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogOptionsTest {
  private static final long MIB = 1 << 20;

  /**
   * Regression: with a 256 MiB heap, replicas stopped when callers used the full default limits.
   */
  @Test
  void shouldHaveDefaultsThatASmallHeapCanHold() {
    assertThat(LogOptions.fitting(64 * MIB, 4096 * MIB / 8)).isEqualTo(64 * MIB);
    assertThat(LogOptions.fitting(64 * MIB, 256 * MIB / 8)).isEqualTo(32 * MIB);
    assertThat(LogOptions.fitting(64 * MIB, 32 * MIB / 8)).isEqualTo(16 * MIB);
  }
}
