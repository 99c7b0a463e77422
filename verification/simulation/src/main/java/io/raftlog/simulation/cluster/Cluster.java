package io.raftlog.simulation.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Standing;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.simulation.invariants.CommittedLog;
import io.raftlog.simulation.invariants.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The simulated cluster: its nodes, the network between them, the invariants of each log, and which
 * disks have lost data.
 */
public final class Cluster {
  private final World world;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<String, Invariants> invariants = new TreeMap<>();
  private final SimulatedNetwork network;

  /**
   * Numbers of the nodes whose disk was wiped or corrupted, and that the cluster has not
   * re-admitted yet.
   */
  private final TreeSet<Integer> lost = new TreeSet<>();

  /**
   * The voters after the last completed membership change, followed by the voters of each change
   * planned since. A log may need a majority of each set.
   */
  private final List<List<NodeId>> voterSets = new ArrayList<>();

  public Cluster(World world) {
    this(world, world.settings.nodes());
  }

  /**
   * Creates a cluster that is bootstrapped by its first {@code founders} nodes. The other nodes
   * wait to be added.
   */
  public Cluster(World world, int founders) {
    this.world = world;
    List<NodeId> members = new ArrayList<>();
    for (int i = 0; i < world.settings.nodes(); i++) {
      members.add(new NodeId("n" + (i + 1)));
    }
    for (int i = 0; i < world.settings.logs(); i++) {
      String logId = "log" + i;
      invariants.put(
          logId,
          new Invariants(
              (member, index, hash) ->
                  nodes
                      .get(members.indexOf(member.node()))
                      .durablyHolds(member, logId, index, hash)));
    }
    for (int i = 0; i < world.settings.nodes(); i++) {
      nodes.add(
          new SimulatedNode(world, i, members.get(i), members.subList(0, founders), invariants));
    }
    voterSets.add(members.subList(0, founders));
    network = new SimulatedNetwork(world, nodes);
    nodes.forEach(node -> node.connect(network));
  }

  public List<SimulatedNode> nodes() {
    return nodes;
  }

  public SimulatedNetwork network() {
    return network;
  }

  public Map<String, Invariants> invariants() {
    return invariants;
  }

  public CommittedLog committed(String logId) {
    Invariants rules = invariants.get(logId);
    if (rules == null) {
      throw new IllegalArgumentException("no log " + logId);
    }
    return rules.committed();
  }

  /** The voters and learners of the newest membership plan. */
  public List<SimulatedNode> members() {
    return nodes.stream().filter(SimulatedNode::isMember).toList();
  }

  /** Updates the members and the voter sets from a new membership plan. */
  public void follow(MemberPlan plan) {
    if (plan.isSettled()) {
      voterSets.clear();
    }
    if (!plan.voters().contains(SimulatedNetwork.ABSENT)) {
      voterSets.add(plan.voters());
    }
    nodes.forEach(
        node ->
            node.setMember(
                plan.voters().contains(node.id()) || plan.learners().contains(node.id())));
  }

  /** Whether a node votes before, during and after the current membership change. */
  public boolean votesThroughout(NodeId node) {
    return voterSets.stream().allMatch(voters -> voters.contains(node));
  }

  /** The size of a majority of the voters, as of the last completed membership change. */
  public int majority() {
    return voterSets.get(0).size() / 2 + 1;
  }

  /**
   * Whether the nodes are a majority of the voters. During a membership change, they must be a
   * majority of both the old and the new voters.
   */
  public boolean isQuorum(List<SimulatedNode> some) {
    return voterSets.stream().allMatch(voters -> isMajority(some, voters));
  }

  /** Whether a majority of these voters have all of their data. */
  public boolean hasWholeMajority(List<NodeId> voters) {
    return isMajority(whole(), voters);
  }

  private static boolean isMajority(List<SimulatedNode> some, List<NodeId> voters) {
    return 2 * some.stream().filter(node -> voters.contains(node.id())).count() > voters.size();
  }

  /** Whether every log's first membership is committed. */
  public boolean isBootstrapped() {
    return invariants.values().stream().allMatch(rules -> rules.committed().lastIndex() > 0);
  }

  /**
   * Whether it is safe to destroy data on a node: its disk is intact so far, and the other intact
   * nodes form a quorum.
   */
  public boolean mayLose(SimulatedNode node) {
    List<SimulatedNode> others = new ArrayList<>(whole());
    return isBootstrapped() && others.remove(node) && isQuorum(others);
  }

  /** Whether the nodes with intact disks would still form a quorum if any one of them lost data. */
  public boolean mayLoseAnother() {
    return whole().stream().allMatch(this::mayLose);
  }

  public void hasLost(SimulatedNode node) {
    lost.add(node.number());
  }

  /** Nodes whose disk still has everything that was ever durable on it. */
  public List<SimulatedNode> whole() {
    forgetReadmitted();
    return nodes.stream().filter(node -> !lost.contains(node.number())).toList();
  }

  private void forgetReadmitted() {
    lost.removeIf(number -> isReadmitted(nodes.get(number)));
  }

  private boolean isReadmitted(SimulatedNode node) {
    ReplicaProcess process = node.process();
    if (process == null || node.disk().isDamaged()) {
      return false;
    }
    if (voterSets.stream().noneMatch(voters -> voters.contains(node.id()))) {
      return true; // no quorum counts on its old disk
    }
    for (String logId : invariants.keySet()) {
      RaftCore core = process.core(logId);
      Membership membership = core.membership();
      boolean settled = membership != null && !membership.isJoint();
      if (!settled
          || core.standing() != Standing.VOTER
          || core.commitIndex() < core.nextIndex() - 1) {
        return false;
      }
    }
    world.counters.add("node.readmitted");
    return true;
  }
}
