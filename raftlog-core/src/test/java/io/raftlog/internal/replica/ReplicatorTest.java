package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.VirtualNodes.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a leader reads stored entries for a follower that has missed them. */
class ReplicatorTest {
  private static final int RECORDS = 20;
  private static final long MANY_RETRIES_NANOS = 50 * Configs.ELECTION_NANOS;

  private final VirtualNodes nodes = VirtualNodes.elected(3);
  private final Loop leader = nodes.leader();
  private final Loop follower = nodes.loops().get((nodes.loops().indexOf(leader) + 1) % 3);
  private final List<Runnable> reads = new ArrayList<>();

  @BeforeEach
  void appendWithoutTheFollower() {
    nodes.delivery =
        (to, envelope, body) -> {
          if (to != follower.replica) {
            to.receive(envelope, body);
          }
        };
    for (int sequence = 0; sequence < RECORDS; sequence++) {
      var appended =
          leader
              .replica
              .appends()
              .append(ProducerId.of("p"), 0, sequence, RecordBodies.of(List.of(new byte[10_000])));
      nodes.run(Configs.ELECTION_NANOS);
      assertThat(appended).isCompleted();
    }
    nodes.delivery = Replica::receive;
  }

  @Test
  void shouldQueueOneReadHoweverOftenTheRequestIsRetried() {
    leader.catchUpReads = reads::add;

    nodes.run(MANY_RETRIES_NANOS);

    assertThat(reads).hasSize(1);
    reads.get(0).run();
    assertFollowerCatchesUp();
  }

  @Test
  void shouldReadAgainAfterTheExecutorRejectedARead() {
    leader.catchUpReads =
        read -> {
          reads.add(read);
          throw new RejectedExecutionException();
        };

    nodes.run(MANY_RETRIES_NANOS);

    assertThat(reads).hasSizeGreaterThan(1);
    assertFollowerCatchesUp();
  }

  private void assertFollowerCatchesUp() {
    leader.catchUpReads = Runnable::run;
    nodes.run(MANY_RETRIES_NANOS);
    assertThat(follower.status().endOffset()).isEqualTo(RECORDS);
  }
}
