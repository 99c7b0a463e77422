package io.raftlog.simulation.members;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Stands in for the cluster's catalog. Each node receives the membership plans with a delay and may
 * miss some, but never receives them out of order. Owned by the run's thread.
 */
final class SimulatedCatalog {
  private final World world;
  private final Cluster cluster;
  private final SeededRandom random;
  private final long maxDelayNanos;
  private final List<MemberPlan> plans = new ArrayList<>();

  /** By node number, the position in {@link #plans} of the oldest plan that it may still learn. */
  private final int[] next;

  SimulatedCatalog(World world, Cluster cluster, SeededRandom random) {
    this.world = world;
    this.cluster = cluster;
    this.random = random;
    long timeout = world.settings.replica().electionTimeoutNanos();
    this.maxDelayNanos = random.logUniform(timeout / 10, 10 * timeout);
    this.next = new int[cluster.nodes().size()];
    plans.add(MemberPlan.configured(cluster.members().stream().map(SimulatedNode::id).toList()));
    cluster.nodes().forEach(node -> node.afterWipe(() -> wiped(node)));
  }

  MemberPlan plan() {
    return plans.get(plans.size() - 1);
  }

  /** Whether a published plan has the same version and the same voters as the membership. */
  boolean hasPlanned(Membership membership) {
    return plans.stream()
        .anyMatch(
            plan ->
                plan.version() == membership.planVersion()
                    && plan.voters().equals(membership.voterIds()));
  }

  /** Publishes the next plan. A node that the plan removes may never receive it. */
  void publish(MemberPlan plan) {
    int position = plans.size();
    plans.add(plan);
    world.trace("plan", "catalog", position, plan::toString);
    List<SimulatedNode> before = cluster.members();
    cluster.follow(plan);
    for (SimulatedNode node : cluster.nodes()) {
      if (node.isMember() ? random.chance(0.8) : before.contains(node) && random.chance(0.3)) {
        world.queue.after(
            random.logUniform(maxDelayNanos / 100, maxDelayNanos),
            () -> world.watch(() -> tell(node, position)));
      }
    }
  }

  /** Sends the newest plan to each running member with the given probability. */
  void spread(double probability) {
    for (SimulatedNode node : cluster.members()) {
      if (random.chance(probability)) {
        tell(node, plans.size() - 1);
      }
    }
  }

  private void tell(SimulatedNode node, int position) {
    if (node.process() != null && position >= next[node.number()]) {
      next[node.number()] = position + 1;
      node.learn(plans.get(position));
    }
  }

  /**
   * Handles a wiped disk, which leaves a node with only its configuration. If all founding members
   * were wiped, they could bootstrap a second cluster, so the last of them is given the current
   * plan.
   */
  private void wiped(SimulatedNode node) {
    next[node.number()] = plans.size() - 1;
    List<NodeId> founders = plans.get(0).voters();
    if (founders.contains(node.id())
        && cluster.nodes().stream()
            .noneMatch(other -> founders.contains(other.id()) && hasAllLogs(other))) {
      node.learn(plan());
    }
  }

  private boolean hasAllLogs(SimulatedNode node) {
    return cluster.invariants().keySet().stream()
        .allMatch(logId -> node.disk().durable(logId).lastIndex() > 0);
  }
}
