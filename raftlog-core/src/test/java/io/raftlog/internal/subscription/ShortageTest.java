package io.raftlog.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShortageTest {
  private final ManualThreads threads = new ManualThreads();
  private final Shortage shortage = new Shortage(threads);
  private int warnings;

  @Test
  void shouldWarnOnlyOfPersistentShortagesAndOnceAMinute() {
    waitAt(0, false);
    assertThat(warnings).isZero();
    waitAt(1, true);
    waitAt(60, true);
    assertThat(warnings).isOne();
    waitAt(61, true);
    assertThat(warnings).isEqualTo(2);
    assertThat(threads.delays).hasSize(4);
  }

  private void waitAt(int second, boolean lasts) {
    threads.nowNanos = TimeUnit.SECONDS.toNanos(second);
    shortage.begins(() -> lasts, () -> warnings++);
    shortage.begins(() -> lasts, () -> warnings++);
    threads.runLater();
  }
}
