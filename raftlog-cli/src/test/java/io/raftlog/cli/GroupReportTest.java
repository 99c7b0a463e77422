package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.GroupsView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupReportTest {
  private static Optional<String> connectorWarning(Duration lag) {
    return GroupReport.idleWarning(
        new GroupsView.Group("orders", "connect/copy", false, lag.toMillis(), List.of()),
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
