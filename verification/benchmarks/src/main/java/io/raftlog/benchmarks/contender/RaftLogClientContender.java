package io.raftlog.benchmarks.contender;

import io.raftlog.Producer;
import io.raftlog.RaftLogClient;
import io.raftlog.harness.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of {@link RaftLogContender}, reached through a {@link RaftLogClient}. The client is
 * given the address of only one member, so that the benchmark controls whether the leader or a
 * follower serves it. Used by one thread, except for {@link #append}.
 */
final class RaftLogClientContender implements Contender {
  private final RaftLogContender members = new RaftLogContender();
  private final boolean atLeader;
  private @Nullable RaftLogClient client;
  private @Nullable Producer producer;

  RaftLogClientContender(boolean atLeader) {
    this.atLeader = atLeader;
  }

  @Override
  public Description description() {
    String appends =
        "through a producer handle of a client, which "
            + (atLeader ? "the leader" : "a follower")
            + " serves over TCP without TLS";
    return new Description(
        "raftlog",
        members.description().version(),
        true,
        true,
        Map.of("appends", appends, "members", "as for raftlog"));
  }

  @Override
  public void start(Path directory) {
    members.start(directory);
  }

  @Override
  public void awaitLeader() throws InterruptedException {
    if (client != null) {
      return;
    }
    members.awaitLeader();
    RaftLogReplica serving =
        Waiting.forValue(
            "a member to serve the client",
            LEADER_LIMIT,
            () ->
                members.replicas().stream()
                    .filter(replica -> replica.leads() == atLeader)
                    .findFirst());
    client = RaftLogNodes.connect(serving.serveClients());
    producer = client.log(RaftLogReplica.LOG).producer("load").join();
  }

  @Override
  public CompletableFuture<?> append(byte[] payload) {
    return Objects.requireNonNull(producer, "not started").append(payload);
  }

  @Override
  public SeenNumbers seenBy(int replica, List<Payloads> payloads) {
    return members.seenBy(replica, payloads);
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
    members.close();
  }
}
