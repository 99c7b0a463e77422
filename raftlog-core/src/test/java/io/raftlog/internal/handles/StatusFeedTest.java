package io.raftlog.internal.handles;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusFeedTest {
  private long term;

  @Test
  void shouldKeepTheFirstAndTheNewestChangeForASlowListener() {
    List<Runnable> tasks = new ArrayList<>();
    List<Long> seen = new ArrayList<>();
    StatusFeed feed =
        new StatusFeed("test", this::status, tasks::add, status -> seen.add(status.term()));

    for (term = 1; term <= 2_000; term++) {
      feed.refresh();
      feed.refresh(); // no change
    }
    assertThat(tasks).hasSize(1);
    tasks.get(0).run();

    assertThat(seen).hasSize(StatusFeed.MAX_WAITING).startsWith(1L, 2L).endsWith(2_000L);
  }

  private LogStatus status() {
    return new LogStatus(
        LogStatus.Role.FOLLOWER,
        term,
        true,
        Optional.empty(),
        true,
        0,
        0,
        Optional.empty(),
        true,
        Duration.ZERO,
        List.of(),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }
}
