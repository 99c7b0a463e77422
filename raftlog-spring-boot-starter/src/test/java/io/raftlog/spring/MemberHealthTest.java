package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Tests the details of a member's health component. */
@Tag("slow")
class MemberHealthTest {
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
