package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Tests the details of a member's health component. */
@Tag("slow")
class MemberHealthTest {
  @Test
  void shouldStayUpAndReportAMissingBackupFolder(@TempDir Path folder) {
    try (RaftLogNode node =
            RaftLogNode.builder("n1")
                .cluster("test")
                .members("n1=n1")
                .transport(new MemoryNetwork().transport())
                .storage(new MemoryStorage())
                .log("orders")
                .backup(folder.resolve("unmounted"))
                .start();
        var context = Contexts.on(node, new Object())) {
      HealthIndicator indicator = context.getBean(HealthIndicator.class);

      await()
          .untilAsserted(
              () ->
                  assertThat(String.valueOf(indicator.health().getDetails().get("backup")))
                      .contains("unmounted, healthy=false, ageMillis=", "does not exist"));
      await().until(() -> indicator.health().getStatus().getCode().equals("UP"));
    }
  }

  @Test
  void shouldSayWhyTheMemberIsNotReady() {
    RaftLogNode alone =
        RaftLogNode.builder("n1")
            .cluster("test")
            .members("n1=n1,n2=n2")
            .transport(new MemoryNetwork().transport())
            .storage(new MemoryStorage())
            .log("orders")
            .start();
    try (var context = Contexts.on(alone, new Object())) {
      HealthIndicator indicator = context.getBean(HealthIndicator.class);
      assertThat(indicator.health().getStatus().getCode()).isEqualTo("OUT_OF_SERVICE");
      assertThat(indicator.health().getDetails().get("problem"))
          .asString()
          .startsWith("log \"orders\" is not bootstrapped yet");

      alone.close();

      assertThat(indicator.health().getDetails()).containsEntry("problem", "it is closed");
    } finally {
      alone.close();
    }
  }
}
