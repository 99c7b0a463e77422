package io.raftlog.benchmarks.scenario;

import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.harness.Waiting;
import io.raftlog.internal.shared.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Compares conditional appends with plain appends. Used by one thread. */
public final class EventsScenario implements Scenario {
  static final int PAYLOAD_BYTES = 100;

  private static final String INDEXED = RaftLogNodes.INDEXED_LOG;
  private static final int PIPELINED = 500;
  private static final Duration TURN = Duration.ofMillis(500);
  private static final Duration INDEX_LIMIT = Duration.ofMinutes(10);

  private long nextNewKey;

  @Override
  public List<Observation> run(Setting setting) throws InterruptedException {
    List<Observation> observations = new ArrayList<>();
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1)) {
      cluster.node(0).createLog(INDEXED).join();
      for (int inFlight : List.of(1, PIPELINED)) {
        measure(appends(cluster, inFlight), cluster, setting)
            .forEach((name, loop) -> observations.add(setting.observed(name, loop.figures())));
      }
    }
    return observations;
  }

  private Map<String, ClosedLoop> appends(LocalCluster cluster, int inFlight)
      throws InterruptedException {
    Supplier<Message> ofNewKey = () -> event("new-" + nextNewKey++);
    Producer plain =
        leader(cluster, LocalCluster.LOG).log(LocalCluster.LOG).producer("load").join();
    Producer indexed = leader(cluster, INDEXED).log(INDEXED).producer("load").join();
    Events events = leader(cluster, INDEXED).events(INDEXED);
    String load = ", %s in flight".formatted(inFlight);
    Map<String, ClosedLoop> loops = new LinkedHashMap<>();
    loops.put("plain append" + load, new ClosedLoop(inFlight, () -> plain.append(ofNewKey.get())));
    loops.put(
        "plain append to an indexed log" + load,
        new ClosedLoop(inFlight, () -> indexed.append(ofNewKey.get())));
    loops.put(
        "conditional append" + load,
        new ClosedLoop(
            inFlight,
            () -> events.append("new-" + nextNewKey++, 0, List.of(Message.of(payload())))));
    return loops;
  }

  /** Lets the loads take turns, first for the warm-up and then for the measurement. */
  private static Map<String, ClosedLoop> measure(
      Map<String, ClosedLoop> loops, LocalCluster cluster, Setting setting)
      throws InterruptedException {
    for (Duration time : List.of(setting.warmUp().dividedBy(loops.size()), setting.duration())) {
      loops.values().forEach(ClosedLoop::reset);
      for (long turn = 0; turn < Math.max(1, time.dividedBy(TURN)); turn++) {
        for (ClosedLoop loop : loops.values()) {
          loop.run(TURN, () -> awaitIndexes(cluster));
        }
      }
    }
    return loops;
  }

  static void awaitIndexes(LocalCluster cluster) throws InterruptedException {
    Waiting.until(
        "the key indexes",
        INDEX_LIMIT,
        () ->
            IntStream.range(0, Contender.REPLICAS)
                .mapToObj(node -> ReplicaReport.of(cluster.node(node), INDEXED).keyIndex())
                .allMatch(index -> index.isPresent() && index.get().lag() == 0));
  }

  static RaftLogNode leader(LocalCluster cluster, String log) throws InterruptedException {
    Waiting.until(
        "the log " + log,
        Contender.LEADER_LIMIT,
        () ->
            IntStream.range(0, Contender.REPLICAS)
                .allMatch(node -> cluster.node(node).logs().contains(log)));
    return cluster.node(cluster.awaitLeader(log));
  }

  static Message event(String key) {
    return Message.of(payload()).withTextKey(key);
  }

  static byte[] payload() {
    byte[] payload = new byte[PAYLOAD_BYTES];
    ThreadLocalRandom.current().nextBytes(payload);
    return payload;
  }
}
