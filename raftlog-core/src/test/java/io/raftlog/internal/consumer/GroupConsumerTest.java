package io.raftlog.internal.consumer;

import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.internal.consumer.assignment.ConsumerHeartbeat;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which slice assignments a consumer accepts. */
@Tag("slow")
class GroupConsumerTest {
  /** Heartbeats identify a log by name, so the leader of a deleted namesake may also respond. */
  @Test
  void shouldFollowItsLeaderAfterAnAssignmentFromADeletedLogWithAHigherTerm() {
    try (RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(new MemoryStorage())
            .log("orders")
            .start()) {
      // given
      RaftLog log = node.log("orders");
      ConsumeOptions options = ConsumeOptions.DEFAULT.withLease(Duration.ofMillis(500));
      GroupConsumer consumer = (GroupConsumer) log.consume("g", options, record -> {});
      await().until(() -> consumer.status().state() == ConsumerStatus.State.ACTIVE);

      // when
      consumer.applyAssignment(
          new ConsumerHeartbeat.SliceAssignment(consumer.id(), 99, new BitSet()),
          System.nanoTime());
      log.append("p", 0, new byte[1]).join();

      // then
      await().until(() -> consumer.status().handled() > 0);
    }
  }
}
