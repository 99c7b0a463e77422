package io.raftlog.threads.tests;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.resultOf;
import static io.raftlog.threads.tests.Nodes.LOG;

import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Races between public calls on a follower and the close of the leader, among three nodes. */
public final class FailoverRaces {
  private FailoverRaces() {}

  /**
   * Two threads share a producer, and a third appends an event. Every call succeeds, each record is
   * stored once and in its thread's order, and a subscriber and a consumer receive the whole log.
   */
  @Schedules(6)
  public static void callsDuringFailover() throws Exception {
    List<RaftLogNode> nodes = startCluster();
    RaftLogNode leader = removeLeader(nodes);
    RaftLog log = nodes.get(0).log(LOG);
    Events events = nodes.get(0).events(LOG);
    Producer producer = resultOf("producer", log.producer("p"));
    BlockingQueue<String> subscribed = new LinkedBlockingQueue<>();
    BlockingQueue<String> consumed = new LinkedBlockingQueue<>();

    Race.during(
        leader::close,
        List.of(
            () -> appendTwo(producer, "a"),
            () -> appendTwo(producer, "b"),
            () -> resultOf("Events.append", events.append("id", "key", 0, Nodes.event("e"))),
            () -> Nodes.contents(log),
            () -> log.subscribe(StartAt.earliest(), record -> subscribed.add(record.text())),
            () -> log.consume("group", record -> consumed.add(record.text()))));

    List<String> stored = Nodes.contents(log);
    check(
        stored.stream().sorted().toList().equals(List.of("a1", "a2", "b1", "b2", "e"))
            && stored.indexOf("a1") < stored.indexOf("a2")
            && stored.indexOf("b1") < stored.indexOf("b2"),
        "the log holds %s",
        stored);
    Nodes.checkReceives("the subscriber", subscribed, stored);
    Nodes.checkReceives("the consumer", consumed, stored);
    nodes.forEach(RaftLogNode::close);
  }

  private static List<RaftLogNode> startCluster() {
    MemoryNetwork network = new MemoryNetwork();
    List<RaftLogNode> nodes = new ArrayList<>();
    for (String id : List.of("a", "b", "c")) {
      nodes.add(
          RaftLogNode.builder(id)
              .cluster(Nodes.CLUSTER)
              .members("a=a,b=b,c=c")
              .transport(network.transport())
              .storage(new MemoryStorage())
              .log(LOG)
              .indexKeys(LOG)
              .start());
    }
    return nodes;
  }

  /** Waits until every node has heard from a leader, and removes that leader from the list. */
  private static RaftLogNode removeLeader(List<RaftLogNode> nodes) throws InterruptedException {
    for (RaftLogNode node : nodes) {
      Nodes.contents(node.log(LOG));
    }
    var leader = nodes.get(0).log(LOG).status().leader().orElseThrow();
    return nodes.remove(nodes.stream().map(RaftLogNode::id).toList().indexOf(leader));
  }

  private static void appendTwo(Producer producer, String prefix) throws InterruptedException {
    var unusedFirst = producer.append(Message.ofText(prefix + 1));
    var unusedSecond = producer.append(Message.ofText(prefix + 2));
    resultOf("flush", producer.flush());
  }
}
