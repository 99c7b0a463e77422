package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.Members;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MemberAddressTest {
  @Test
  void shouldRejectAnAddressThatWouldFailTheNextStart() {
    try (RaftLogNode node =
        RaftLogNode.builder("a")
            .cluster("test")
            .members("a=127.0.0.1:" + FreePorts.next())
            .transport(NettyTransport.builder().build())
            .storage(new MemoryStorage())
            .log("orders")
            .start()) {
      Members members = node.members();

      assertThatIllegalArgumentException()
          .isThrownBy(() -> members.add("b", "127.0.0.1").join())
          .withMessage("address \"127.0.0.1\" has no port, expected host:port");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> members.addLearner("b", "127.0.0.1:74020").join());
      assertThatIllegalArgumentException()
          .isThrownBy(() -> members.replace("a", "b", "127.0.0.1:").join());
    }
  }
}
