package io.raftlog.benchmarks.contender;

import io.raftlog.LogOptions;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * raftlog with Netty and RocksDB, all with default settings. Appends go through one {@code
 * Producer} on the leader's node.
 */
final class RaftLogContender implements Contender {
  private final List<RaftLogReplica> replicas = new ArrayList<>();
  private @Nullable RaftLogReplica leader;

  @Override
  public Description description() {
    String version = Objects.requireNonNullElse(System.getProperty("raftlog.version"), "unknown");
    return new Description(
        "raftlog",
        version,
        true,
        true,
        Map.of(
            "transport", "Netty, defaults",
            "storage", "RocksDbStorage, defaults: every write synced",
            "appends", "through a Producer on the leader's node",
            "electionTimeout", LogOptions.DEFAULT_ELECTION_TIMEOUT.toMillis() + " ms"));
  }

  @Override
  public void start(Path directory) {
    List<Integer> ports = FreePorts.find(REPLICAS);
    for (int i = 0; i < REPLICAS; i++) {
      replicas.add(RaftLogReplica.start(new Seat(i, ports, directory, false)));
    }
  }

  @Override
  public void startOne(Seat seat) {
    replicas.add(
        RaftLogReplica.start(
            new Seat(seat.replica(), seat.ports().subList(0, REPLICAS), seat.cluster(), false)));
  }

  List<RaftLogReplica> replicas() {
    return List.copyOf(replicas);
  }

  @Override
  public void awaitLeader() throws InterruptedException {
    if (leader != null) {
      // The producer finds a new leader by itself, and keeps its appends in flight.
      return;
    }
    leader =
        Waiting.forValue(
            "a leader",
            LEADER_LIMIT,
            () ->
                replicas.stream()
                    .filter(replica -> replicas.size() == 1 || replica.leads())
                    .findFirst());
    leader.register().join();
  }

  @Override
  public CompletableFuture<?> append(byte[] payload) {
    return Objects.requireNonNull(leader, "not started").append(payload);
  }

  @Override
  public SeenNumbers seenBy(int replica, List<Payloads> payloads) {
    return replicas.get(replica).seen(payloads);
  }

  @Override
  public void close() {
    replicas.forEach(RaftLogReplica::close);
  }
}
