package io.raftlog.admin.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.protocol.ReplayPlan;
import org.junit.jupiter.api.Test;

class ReplaySelectionTest {
  private final ReplaySelection selection = new ReplaySelection();

  private void addTransactional(long offset, long redeliveries, boolean isGuarded) {
    selection.add(
        new ReplayPlan.Pending(
            offset, "orders/7", redeliveries, false, null, false, isGuarded, true));
  }

  @Test
  void shouldNotRelyOnASeekToSkipADeadLetterThatANewerOneReplaces() {
    addTransactional(0, 0, true);
    addTransactional(1, 0, true);

    selection.skipRedelivered();

    assertThat(selection.skippedCount()).isOne();
    assertThat(selection.firstUndecided()).isEmpty();
  }

  @Test
  void shouldRelyOnASeekToSkipARecordsOnlyDeadLetter() {
    addTransactional(0, 1, false);

    selection.skipRedelivered();

    assertThat(selection.skippedCount()).isOne();
    assertThat(selection.firstUndecided()).isPresent();
  }
}
