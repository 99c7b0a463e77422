package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
class ShutdownWaitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final MemoryNetwork network = new MemoryNetwork();

  @Test
  void shouldKeepVotingUntilTheOthersHaveAMajority() {
    try (var closing = start("n1", "RAFTLOG_CLOSE_WAITS_FOR_MAJORITY=2m");
        var staying = start("n2", "close-waits-for-majority=0s");
        var absent = start("n3", "close-waits-for-majority=0s");
        LogLines lines = new LogLines("io.raftlog")) {
      // given
      await()
          .atMost(TIMEOUT)
          .until(
              () -> node(closing).isReady() && node(staying).isReady() && node(absent).isReady());
      network.isolate(new NodeId("n3"));

      // when
      FutureTask<Void> close = new FutureTask<>(closing::close, null);
      new Thread(close).start();

      // then
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(lines.warnings())
                      .anyMatch(line -> line.matches("node=n1 .*waits for .*n3.*")));
      assertThat(node(staying).log("orders").append("shop", 0, new byte[1]))
          .succeedsWithin(TIMEOUT);
      assertThat(close).isNotDone();
      network.heal();
      assertThat(close).succeedsWithin(TIMEOUT);
    }
  }

  private ConfigurableApplicationContext start(String id, String setting) {
    RaftLogNodeCustomizer inMemory =
        node -> node.transport(network.transport()).storage(new MemoryStorage());
    return Contexts.start(
        context -> context.registerBean(RaftLogNodeCustomizer.class, () -> inMemory),
        "id=" + id,
        "cluster=shop",
        "data=unused",
        "logs=orders",
        "members=n1=n1:7400,n2=n2:7400,n3=n3:7400",
        setting);
  }

  private static RaftLogNode node(ConfigurableApplicationContext context) {
    return context.getBean(RaftLogNode.class);
  }
}
