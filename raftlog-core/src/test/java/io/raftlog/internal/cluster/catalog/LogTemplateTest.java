package io.raftlog.internal.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Compression;
import io.raftlog.LogOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogTemplateTest {
  private static final Duration WEEK = Duration.ofDays(7);

  @Test
  void shouldTellAnExplicitWeekFromTheDefaultExpiryOfEarlierReleases() {
    LogTemplate explicit = templateWith(WEEK);
    List<Long> unmarked = templateWith(WEEK.plusDays(1)).values();

    assertThat(explicit.values())
        .startsWith(unmarked.toArray(Long[]::new))
        .endsWith(1L, 1L)
        .hasSize(unmarked.size() + 1);
    assertThat(explicit.options().producerExpiry()).isEqualTo(WEEK);
    assertThat(new LogTemplate(unmarked, explicit.founders()).options().producerExpiry())
        .isEqualTo(LogOptions.DEFAULT_PRODUCER_EXPIRY);
  }

  private static LogTemplate templateWith(Duration expiry) {
    return LogTemplate.ofBackup(
        LogOptions.builder().compression(Compression.ON).producerExpiry(expiry).build());
  }
}
