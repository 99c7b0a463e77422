package io.raftlog.admin.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.protocol.GroupsView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupWarningsTest {
  private static Optional<String> connectorWarning(Duration lag) {
    return GroupWarnings.idleWarning(
        new GroupsView.Group("orders", "connect/copy", false, lag.toMillis(), List.of(), null),
        List.of());
  }

  @Test
  void shouldWarnOfAConnectorOnlyWhenItLagsForMinutes() {
    assertThat(connectorWarning(Duration.ofSeconds(90))).isEmpty();
    assertThat(connectorWarning(Duration.ofMinutes(6)).orElseThrow())
        .contains("connect/copy", "status in Connect")
        .doesNotContain("no consumer");
  }
}
