package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a leader streams a backlog from its storage while the log keeps growing. */
final class BacklogStreamTest {
  private static final int ENTRY_BYTES = 300_000;

  private final CoreCluster cluster = CoreCluster.withLogs("1", "1", "1");

  @ParameterizedTest
  @CsvSource({"1, 100", "25, 1", "150, 1"})
  void shouldFillButNotExceedTheWindowAndKeepTheLeader(int latencyMillis, int diskMillis) {
    cluster.start();
    Server leader = cluster.awaitLeader();
    cluster.settle();
    RaftCore core = leader.core();
    long term = core.term();
    String follower = leader.member().node().value().equals("n3") ? "n2" : "n3";
    cluster.keepTail(20);
    cluster.crash(follower);
    for (int i = 0; i < 500; i++) {
      leader.append(ENTRY_BYTES);
      cluster.run(10);
    }
    int backlog = leader.log().size();
    LongSummaryStatistics inFlightBytes = watchBacklog(core, new NodeId(follower), backlog);
    cluster.network().farAway(follower, latencyMillis);
    cluster.diskMillis(follower, diskMillis, diskMillis + 1);

    cluster.restart(follower);
    for (int i = 0; i < 500; i++) {
      leader.append(ENTRY_BYTES);
      cluster.run(20);
    }

    long window = core.config().maxInflightBytes();
    assertThat(inFlightBytes.getMax()).isBetween(window * 3 / 4, window);
    assertThat(leader.log().size() - cluster.server(follower).log().size()).isLessThan(20);
    assertThat(cluster.running()).allMatch(server -> server.core().term() == term);
  }

  /** Records the unacknowledged bytes at each request for the second half of the backlog. */
  private LongSummaryStatistics watchBacklog(RaftCore leader, NodeId follower, int backlog) {
    LongSummaryStatistics bytes = new LongSummaryStatistics();
    cluster
        .network()
        .tap(
            envelope -> {
              if (envelope.to().equals(follower)
                  && envelope.message() instanceof AppendRequest request
                  && !request.entries().isEmpty()
                  && request.prevIndex() > backlog / 2
                  && request.prevIndex() < backlog) {
                long lastIndex = request.prevIndex() + request.entries().size();
                bytes.accept((lastIndex - leader.role().matchIndex(follower)) * ENTRY_BYTES);
              }
            });
    return bytes;
  }
}
