package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A leader that has missed acknowledgements sends entries again, together with new ones. */
class OverlappingRequestTest {
  private final VirtualNodes cluster = VirtualNodes.elected(3);
  private final TreeMap<Long, ByteBuffer> sent = new TreeMap<>();
  private boolean overlaps;

  @Test
  void shouldKeepTheNewEntriesOfARequestThatBeginsBeforeTheFollowersBase() {
    cluster.delivery = this::withAllEarlierEntries;
    for (int sequence = 0; sequence < 5; sequence++) {
      append(sequence);
    }
    var trim = cluster.leader().replica.trims().trimBefore(5, cluster.now());
    cluster.run(5 * Configs.ELECTION_NANOS);
    assertThat(trim).isCompletedWithValue(5L);
    int follower = (cluster.loops().indexOf(cluster.leader()) + 1) % 3;
    cluster.kill(cluster.loops().get(follower));
    cluster.startEmpty(follower + 1); // after a snapshot, it knows no terms of trimmed entries
    cluster.run(10 * Configs.ELECTION_NANOS);
    overlaps = true;

    append(5);

    assertThat(cluster.loops())
        .allSatisfy(
            loop -> {
              assertThat(loop.status().failure()).isEmpty();
              assertThat(loop.status().endOffset()).isEqualTo(6);
            });
  }

  private void append(long sequence) {
    var unused =
        cluster
            .leader()
            .replica
            .appends()
            .append(ProducerId.of("p"), 0, sequence, RecordBodies.copyOf(new byte[1_000]));
    cluster.run(Configs.ELECTION_NANOS);
  }

  private void withAllEarlierEntries(Replica to, Envelope envelope, List<ByteBuffer> body) {
    Received.parse(envelope, body)
        .entries()
        .forEach(entry -> sent.put(entry.index(), entry.bytes()));
    if (!overlaps || body.isEmpty() || !(envelope.message() instanceof AppendRequest request)) {
      to.receive(envelope, body);
      return;
    }

    AppendRequest longer =
        new AppendRequest(
            request.term(),
            request.requestId(),
            sent.firstKey() - 1,
            request.term(),
            request.commitIndex(),
            false,
            0,
            false,
            List.of());
    to.receive(envelope.with(longer, envelope.featureLevel()), List.copyOf(sent.values()));
  }
}
