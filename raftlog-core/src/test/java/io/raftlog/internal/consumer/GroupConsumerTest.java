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
    try (RaftLogNode node = start()) {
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

  /** The leader may already have given those slices to another consumer. */
  @Test
  void shouldIgnoreAssignedSlicesWhileItWantsNone() {
    try (RaftLogNode node = start()) {
      // given: the consumer wants no slices, because its dead-letter log is missing
      ConsumeOptions options =
          ConsumeOptions.DEFAULT
              .withSlices(2)
              .withDeadLetters("failed")
              .withLease(Duration.ofMinutes(5));
      GroupConsumer consumer =
          (GroupConsumer) node.log("orders").consume("g", options, record -> {});
      await().until(() -> consumer.status().problem().contains("dead letter log"));

      // when: an assignment arrives whose term would keep the leader from replacing it
      BitSet first = new BitSet();
      first.set(0);
      consumer.applyAssignment(
          new ConsumerHeartbeat.SliceAssignment(consumer.id(), 99, first), System.nanoTime());
      node.createLog("failed").join();

      // then
      await().until(() -> consumer.status().slices().size() == 2);
    }
  }

  private static RaftLogNode start() {
    return RaftLogNode.builder("n1")
        .cluster("test")
        .member("n1", "in-memory")
        .transport(new MemoryNetwork().transport())
        .storage(new MemoryStorage())
        .log("orders")
        .start();
  }
}
