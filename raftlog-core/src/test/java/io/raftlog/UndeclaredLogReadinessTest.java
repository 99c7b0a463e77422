package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.cluster.GossipInbox;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a rolling update that drops a log keeps its majority while other members use it. */
@Tag("slow")
class UndeclaredLogReadinessTest {
  private final MemoryNetwork network = new MemoryNetwork();
  private volatile boolean withholdsAudit;

  @Test
  void shouldBecomeReadyOnlyAfterCatchingUpWithADroppedLogThatHasALeader() throws Exception {
    MemoryStorage storage = new MemoryStorage();
    try (RaftLogNode b = start("b", new MemoryStorage(), "orders", "audit");
        RaftLogNode c = start("c", new MemoryStorage(), "orders", "audit")) {
      try (RaftLogNode a = start("a", storage, "orders", "audit")) {
        a.awaitReady(SOON);
      }
      get(b.log("audit").append("p", 0, bytes("x")));
      get(c.log("audit").append("p", 1, bytes("y")));
      withholdsAudit = true;

      try (RaftLogNode a = start("a", storage.reopened(), "orders")) {
        await()
            .atMost(SOON)
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> a.awaitReady(Duration.ZERO))
                        .hasMessageContaining("catching up with log \"audit\""));

        withholdsAudit = false;
        a.awaitReady(SOON);
      }
    }
  }

  private RaftLogNode start(String id, MemoryStorage storage, String... logs) {
    RaftLogNode.Builder builder =
        RaftLogNode.builder(id)
            .cluster("test")
            .members("a=a,b=b,c=c")
            .transport(transport())
            .storage(storage);
    List.of(logs).forEach(log -> builder.log(log, TestCluster.CALM));
    return builder.start();
  }

  private Transport transport() {
    Transport memory = network.transport();
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) ->
                method.getName().equals("send")
                        && isWithheld((NodeId) arguments[0], (Frame) arguments[1])
                    ? null
                    : method.invoke(memory, arguments));
  }

  private boolean isWithheld(NodeId to, Frame frame) {
    return withholdsAudit
        && to.value().equals("a")
        && !GossipInbox.isGossip(frame)
        && UTF_8.decode(frame.header().duplicate()).toString().contains("audit");
  }
}
