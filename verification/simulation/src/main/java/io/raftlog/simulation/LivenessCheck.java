package io.raftlog.simulation;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.clients.Probe;
import io.raftlog.simulation.clients.ReadBack;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.Invariants;
import io.raftlog.simulation.members.MemberChanges;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks liveness: repairs a majority, and leaves the other nodes as they are. Within bounded time,
 * the majority must have a leader, accept an append on each of its nodes, agree on the log, and
 * complete all calls. In a run that trims, the other nodes are then repaired too, and must catch
 * up.
 */
final class LivenessCheck {
  private static final String RULE = "Liveness";
  private static final long SECOND = 1_000_000_000L;

  /** Time limit for a follower to catch up, in tiny batches from a slow disk. */
  private static final long CATCH_UP_NANOS = 300 * SECOND;

  /**
   * The additional catch-up time allowed for each entry that a follower lacks. If the entries are
   * no longer in the leader's memory, the leader sends one request at a time, and a request may
   * hold only one entry.
   */
  private static final long ENTRY_NANOS = SECOND / 20;

  private final World world;
  private final Cluster cluster;
  private final List<LogClients> clients;
  private final SeededRandom random;
  private List<SimulatedNode> core = List.of();

  LivenessCheck(World world, Cluster cluster, List<LogClients> clients) {
    this.world = world;
    this.cluster = cluster;
    this.clients = clients;
    this.random = world.newRandom();
  }

  /** Repairs a majority, and checks that it recovers. */
  void run() {
    healMajority();
    if (!world.settings.trims().equals(TrimSettings.NEVER)
        && core.size() < cluster.nodes().size()) {
      healAll();
    }
    finish();
  }

  /**
   * Repairs a majority, and checks that it recovers. Also checks that the pending membership change
   * finishes, and that the members stop treating removed nodes as peers.
   */
  void run(MemberChanges changes) {
    changes.end();
    healMajority();
    if (changes.needsOnly(core)) {
      waitFor("the planned membership", bound(), changes::isCarriedOut);
    }
    if (core.size() < cluster.nodes().size()) {
      healAll();
    }
    waitFor("an end of the change", bound(), changes::tryFinish);
    core = cluster.members();
    waitFor(
        "agreement of the last members",
        bound(),
        () -> cluster.whole().containsAll(core) && agrees());
    waitFor(
        "the same peers on all members",
        bound(),
        () -> core.stream().allMatch(this::knowsItsPeers));
    finish();
  }

  private boolean knowsItsPeers(SimulatedNode node) {
    ReplicaProcess process = node.process();
    List<NodeId> others =
        core.stream().filter(other -> other != node).map(SimulatedNode::id).toList();
    return process != null
        && clients.stream().allMatch(log -> process.core(log.logId()).peers().equals(others));
  }

  private void finish() {
    cluster.invariants().values().forEach(Invariants::atEnd);
    world.counters.add("liveness.checked");
  }

  private void healMajority() {
    List<SimulatedNode> whole = new ArrayList<>(cluster.whole());
    if (!cluster.isBootstrapped()) {
      whole = new ArrayList<>(cluster.nodes());
    }
    whole.retainAll(cluster.members());
    Violation.unless(cluster.isQuorum(whole), "Faults", () -> "too much was destroyed");
    int size =
        cluster.isBootstrapped()
            ? (int) random.between(cluster.majority(), whole.size())
            : whole.size();
    for (int surplus = whole.size() - size; surplus > 0; surplus--) {
      SimulatedNode left = whole.remove(random.nextInt(whole.size()));
      if (!cluster.isQuorum(whole)) {
        whole.add(left);
      }
    }
    core = whole;
    world.trace("heal", "core", size, () -> core.stream().map(SimulatedNode::id).toList() + "");
    heal();
    waitFor("a leader", bound(), this::hasLeader);
    boolean isSlow = world.settings.network().rate().isBounded();
    if (isSlow) {
      // While clients saturate a link, a follower cannot catch up over it.
      clients.forEach(LogClients::stop);
    }
    List<Probe> probes = probe();
    waitFor(
        "a probe append on each node",
        bound() + (isSlow ? CATCH_UP_NANOS : Math.min(CATCH_UP_NANOS, backlog() * ENTRY_NANOS)),
        () -> probes.stream().allMatch(Probe::isDone));
    clients.forEach(LogClients::stop);
    waitFor("agreement", CATCH_UP_NANOS, this::agrees);
    long timeout = 2 * world.settings.replica().appendTimeoutNanos() + 12 * SECOND;
    waitFor("the end of all calls", timeout, this::noCallWaits);
    List<ReadBack> reads = readBack();
    waitFor("the whole log", CATCH_UP_NANOS, () -> reads.stream().allMatch(ReadBack::isDone));
    waitFor("subscribers at the end", CATCH_UP_NANOS, follow());
  }

  /** Repairs all nodes, and waits until the members agree on the logs of the clients. */
  void healAll() {
    core = cluster.nodes();
    world.trace("heal", "all", core.size(), () -> "");
    for (SimulatedNode node : core) {
      if (node.disk().isCorrupted()) {
        node.crash();
        node.wipe();
      }
    }
    heal();
    core = cluster.members();
    waitFor("agreement of all nodes", CATCH_UP_NANOS, this::agrees);
    List<ReadBack> reads = readBack();
    waitFor(
        "the log on all nodes", CATCH_UP_NANOS, () -> reads.stream().allMatch(ReadBack::isDone));
  }

  private long bound() {
    return 40 * world.settings.replica().electionTimeoutNanos() + 20 * SECOND;
  }

  /** The largest number of committed entries that a node of the majority lacks. */
  private long backlog() {
    long most = 0;
    for (LogClients log : clients) {
      long committed = cluster.committed(log.logId()).lastIndex();
      for (SimulatedNode node : core) {
        ReplicaProcess process = node.process();
        long last = process == null ? 0 : process.core(log.logId()).nextIndex() - 1;
        most = Math.max(most, committed - last);
      }
    }
    return most;
  }

  private void heal() {
    cluster.network().becomeReliable();
    for (SimulatedNode node : core) {
      for (SimulatedNode other : core) {
        cluster.network().links().heal(node.number(), other.number());
      }
      node.disk().hang(false);
      node.disk().slowDown(1);
      ReplicaProcess process = node.process();
      if (process != null
          && (process.hasFailed() || node.disk().isFailed() || process.isClosing())) {
        node.crash();
      }
      if (node.hasRefusedToStart()) {
        node.wipe();
      }
      node.start();
      if (node.isPaused()) {
        node.pause(false);
      }
    }
    cluster.nodes().stream().filter(node -> !core.contains(node)).forEach(this::leaveAsItIs);
  }

  /**
   * Leaves a node outside the repaired majority down, paused or running, but gives it the same
   * connectivity to every node of the majority. Otherwise the node could remain a leader that only
   * some of the majority can hear, and Raft would not guarantee progress.
   */
  private void leaveAsItIs(SimulatedNode node) {
    Links links = cluster.network().links();
    boolean hears = random.chance(0.5);
    boolean isHeard = random.chance(0.5);
    for (SimulatedNode well : core) {
      links.heal(node.number(), well.number());
      if (!hears) {
        links.cut(well.number(), node.number());
      }
      if (!isHeard) {
        links.cut(node.number(), well.number());
      }
    }
  }

  private interface Condition {
    boolean holds();
  }

  private void waitFor(String what, long boundNanos, Condition condition) {
    long deadline = world.now() + boundNanos;
    while (!condition.holds()) {
      Violation.unless(
          world.now() < deadline,
          RULE,
          () -> "after " + boundNanos / SECOND + " s there is not " + what + ": " + describe());
      world.queue.runUntil(world.now() + SECOND / 10);
      world.check();
    }
  }

  /**
   * Whether each log has a leader on any node. It may be a running node outside of the repaired
   * majority.
   */
  private boolean hasLeader() {
    return clients.stream().allMatch(log -> cluster.nodes().stream().anyMatch(n -> leads(n, log)));
  }

  private static boolean leads(SimulatedNode node, LogClients log) {
    ReplicaProcess process = node.process();
    return process != null && process.replica(log.logId()).status().role() == LogStatus.Role.LEADER;
  }

  private List<Probe> probe() {
    List<Probe> probes = new ArrayList<>();
    for (LogClients log : clients) {
      for (SimulatedNode node : core) {
        ReplicaProcess process = node.process();
        if (process != null) {
          RecordKey key = new RecordKey("probe-" + node.id(), 0, 0);
          probes.add(new Probe(world, log, process, key));
        }
      }
    }
    if (world.counters.sum("client.reads.records") == 0) {
      probes.forEach(Probe::thenRead);
    }
    probes.forEach(Probe::call);
    return probes;
  }

  private List<ReadBack> readBack() {
    List<ReadBack> reads = new ArrayList<>();
    for (LogClients log : clients) {
      for (SimulatedNode node : core) {
        ReplicaProcess process = node.process();
        if (process != null) {
          reads.add(new ReadBack(world, log, process));
        }
      }
    }
    reads.forEach(ReadBack::read);
    return reads;
  }

  /**
   * Moves all subscribers to nodes of the repaired majority. The returned condition holds once they
   * have received the whole log.
   */
  private Condition follow() {
    List<ReplicaProcess> processes = new ArrayList<>();
    for (SimulatedNode node : core) {
      ReplicaProcess process = node.process();
      if (process != null) {
        processes.add(process);
      }
    }
    clients.forEach(log -> log.followToTheEnd(random, processes));
    return () ->
        clients.stream()
            .allMatch(
                log ->
                    log.haveFollowedTo(processes.get(0).replica(log.logId()).reader().endOffset()));
  }

  private boolean agrees() {
    for (LogClients log : clients) {
      long commit = -1;
      for (SimulatedNode node : core) {
        ReplicaProcess process = node.process();
        if (process == null) {
          return false;
        }
        RaftCore raft = process.core(log.logId());
        if (commit >= 0 && raft.commitIndex() != commit) {
          return false;
        }
        commit = raft.commitIndex();
      }
      if (commit != cluster.committed(log.logId()).lastIndex()) {
        return false;
      }
    }
    return true;
  }

  private boolean noCallWaits() {
    for (SimulatedNode node : core) {
      ReplicaProcess process = node.process();
      if (process != null && clients.stream().anyMatch(log -> log.waitsFor(process))) {
        return false;
      }
    }
    return true;
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    for (SimulatedNode node : cluster.nodes()) {
      ReplicaProcess process = node.process();
      text.append(node.id()).append(core.contains(node) ? " (core)" : "").append(' ');
      for (LogClients log : clients) {
        if (process != null) {
          text.append(process.replica(log.logId()).status()).append(" commit ");
          text.append(process.core(log.logId()).commitIndex()).append("; ");
        }
      }
    }
    return text.toString();
  }
}
