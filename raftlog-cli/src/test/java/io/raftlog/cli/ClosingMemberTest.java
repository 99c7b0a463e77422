package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the status says about a member whose close waits for a majority. */
@Tag("slow")
class ClosingMemberTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void shouldNameTheAwaitedMemberWhicheverMemberIsQueried() {
    MemoryNetwork network = new MemoryNetwork();
    String members = "n1=n1,n2=n2,n3=n3";
    try (FaultyMember n1 = new FaultyMember("n1", members, network, Duration.ofMinutes(2));
        FaultyMember n2 = new FaultyMember("n2", members, network);
        FaultyMember n3 = new FaultyMember("n3", members, network)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> Stream.of(n1, n2, n3).allMatch(member -> member.node.isReady()));
      n3.node.close();

      new Thread(n1.node::close).start();

      for (FaultyMember queried : List.of(n1, n2)) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(queried.findings().problems().toString())
                        .containsPattern(
                            "n1 is unhealthy: it delays its shutdown .* waits for \\[n3]"));
      }
    }
  }
}
