package io.raftlog.benchmarks.contender;

import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * raftlog with Netty and RocksDB, all with default settings. By default, appends go through one
 * {@code Producer} on the leader's node.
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
            "appends", "through a producer handle on the leader's node",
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

  /** A new log compresses by default, so text needs no setting. */
  @Override
  public AppendTarget target(Route route, boolean isText) throws InterruptedException {
    return switch (route) {
      case LEADER, ONE_LOG -> atLeader(RaftLogReplica.LOG);
      case ALL_NODES ->
          AppendTarget.inTurn(
              replicas.stream().map(replica -> through(replica.register())).toList());
      case MANY_LOGS -> manyLogs();
    };
  }

  private AppendTarget manyLogs() throws InterruptedException {
    List<String> names = IntStream.range(0, Route.LOGS).mapToObj(i -> "log-" + i).toList();
    for (RaftLogReplica replica : replicas) {
      names.stream().map(replica.node()::createLog).toList().forEach(CompletableFuture::join);
    }
    List<AppendTarget> targets = new ArrayList<>();
    for (String name : names) {
      targets.add(atLeader(name));
    }
    return AppendTarget.inTurn(targets);
  }

  private AppendTarget atLeader(String name) throws InterruptedException {
    RaftLog leading =
        Waiting.forValue(
            "a leader",
            LEADER_LIMIT,
            () ->
                replicas.stream()
                    .map(replica -> replica.node().log(name))
                    .filter(log -> log.status().role() == LogStatus.Role.LEADER)
                    .findFirst());
    return through(leading.producer("load"));
  }

  private static AppendTarget through(CompletableFuture<Producer> registration) {
    return AppendTarget.of(registration.join()::append);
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
