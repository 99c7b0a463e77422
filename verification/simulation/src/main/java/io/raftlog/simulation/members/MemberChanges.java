package io.raftlog.simulation.members;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Faults;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNetwork;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the operator who changes the members, one change at a time, and cancels some changes.
 * Owned by the run's thread.
 */
public final class MemberChanges {
  private final World world;
  private final Cluster cluster;
  private final Faults faults;
  private final SeededRandom random;
  private final SimulatedCatalog catalog;
  private final long timeoutNanos;
  private final long stepNanos;
  private final double cancelShare;
  private final double faultShare;

  /** The membership plan after the last completed change. */
  private MemberPlan settled;

  /** The change in progress, or null. */
  private @Nullable Goal goal;

  private boolean ended;

  /** A change: the name of its counter, and the plan after it. */
  private record Goal(String name, MemberPlan plan) {}

  public MemberChanges(World world, Cluster cluster, Faults faults, SeededRandom random) {
    this.world = world;
    this.cluster = cluster;
    this.faults = faults;
    this.random = random;
    this.catalog = new SimulatedCatalog(world, cluster, random.fork());
    this.timeoutNanos = world.settings.replica().electionTimeoutNanos();
    this.stepNanos = random.logUniform(timeoutNanos / 10, timeoutNanos);
    this.cancelShare = random.chance(0.3) ? 0 : 0.2 * random.nextDouble();
    this.faultShare = faults.isCalm() || random.chance(0.3) ? 0 : 0.4 * random.nextDouble();
    this.settled = catalog.plan();
  }

  /** Must be called before the nodes start. */
  public void start() {
    if (random.chance(0.25)) {
      createLogs();
    }
    world.counters.add("members.runs");
    world.onMembership(this::appended);
    scheduleStep();
  }

  /** Lets each empty replica begin with the same first entry, like a log created at run time. */
  private void createLogs() {
    world.counters.add("members.createdLogs");
    List<Member> voters =
        cluster.members().stream()
            .map(node -> new Member(node.id(), node.disk().incarnation()))
            .toList();
    Membership first =
        new Membership(voters, List.of(), world.settings.replica().log(), MemberPlan.FIRST_AGREED);
    UUID formation = new UUID(random.nextLong(), random.nextLong());
    world.onOpen(replica -> replica.members().bootstrap(formation, first));
    found(MemberPlan.FIRST_AGREED);
    cluster.members().forEach(node -> node.learn(settled));
  }

  private void scheduleStep() {
    world.queue.after(random.exponential(stepNanos), () -> world.watch(this::step));
  }

  private void step() {
    if (ended) {
      return;
    }
    catalog.spread(0.2);
    if (!catalog.plan().isAgreed()) {
      maybeFound();
    } else if (goal == null) {
      tryBegin();
    } else if (random.chance(awaitsAbsentNode() ? 0.3 : cancelShare)) {
      cancel();
    } else {
      advance();
    }
    scheduleStep();
  }

  private void maybeFound() {
    if (cluster.isBootstrapped() || random.chance(0.2)) {
      boolean isFirstStep = catalog.plan().version() == 0 && random.chance(0.7);
      found(isFirstStep ? MemberPlan.FOUNDING : MemberPlan.FIRST_AGREED);
    }
  }

  private void found(long version) {
    settled = new MemberPlan(version, settled.voters(), List.of(), true);
    catalog.publish(settled);
  }

  /** Begins a change of a random kind, among the kinds that are possible now. */
  private void tryBegin() {
    List<Goal> possible = new ArrayList<>();
    for (Change kind : Change.values()) {
      MemberPlan plan = draw(kind);
      if (plan != null
          && (kind == Change.ADD_ABSENT
              ? random.chance(0.3)
              : cluster.hasWholeMajority(plan.voters()))) {
        possible.add(new Goal(kind.name(), plan));
      }
    }
    if (cluster.isBootstrapped() && !possible.isEmpty()) {
      goal = random.pick(possible);
      world.counters.add("members.begun." + goal.name());
      publish(settled.version(), settled.voters(), goal.plan());
    }
  }

  /**
   * Returns the plan that results from a random change of this kind, or null if no node qualifies.
   */
  private @Nullable MemberPlan draw(Change kind) {
    List<NodeId> voters = new ArrayList<>(settled.voters());
    List<NodeId> learners = new ArrayList<>(settled.learners());
    List<NodeId> outside = ids(node -> !node.isMember());
    boolean isPossible =
        switch (kind) {
          case ADD -> move(outside, voters);
          case REMOVE -> move(voters, outside);
          case REMOVE_LEADER ->
              ids(SimulatedNode::leads).stream().findFirst().map(voters::remove).orElse(false);
          case REPLACE -> move(voters, new ArrayList<>()) && move(outside, voters);
          case ADD_LEARNER -> move(outside, learners);
          case REMOVE_LEARNER -> move(learners, outside);
          case PROMOTE -> move(learners, voters);
          case ADD_ABSENT -> voters.add(SimulatedNetwork.ABSENT);
        };
    long version = settled.version() + (voters.equals(settled.voters()) ? 0 : 1);
    return isPossible ? new MemberPlan(version, voters, learners, true) : null;
  }

  private List<NodeId> ids(Predicate<SimulatedNode> which) {
    return new ArrayList<>(cluster.nodes().stream().filter(which).map(SimulatedNode::id).toList());
  }

  private boolean move(List<NodeId> from, List<NodeId> to) {
    return !from.isEmpty() && to.add(from.remove(random.nextInt(from.size())));
  }

  /**
   * Publishes an intermediate plan with the given voters. All other nodes of the current plan and
   * of the target plan become learners.
   */
  private void publish(long version, List<NodeId> voters, MemberPlan after) {
    List<NodeId> learners =
        Stream.of(catalog.plan(), after)
            .flatMap(plan -> Stream.concat(plan.voters().stream(), plan.learners().stream()))
            .filter(node -> !voters.contains(node))
            .distinct()
            .toList();
    catalog.publish(new MemberPlan(version, voters, learners, false));
  }

  private void cancel() {
    MemberPlan back =
        new MemberPlan(catalog.plan().version() + 1, settled.voters(), settled.learners(), true);
    goal = new Goal("CANCEL", back);
    publish(back.version(), back.voters(), back);
  }

  private boolean awaitsAbsentNode() {
    return catalog.plan().voters().contains(SimulatedNetwork.ABSENT);
  }

  /** Takes the next step of the change in progress, if it is due. */
  private void advance() {
    if (goal == null) {
      return;
    }
    MemberPlan after = goal.plan();
    if (catalog.plan().version() < after.version()) {
      if (after.voters().contains(SimulatedNetwork.ABSENT)
          || cluster.hasWholeMajority(after.voters())) {
        publish(after.version(), after.voters(), after);
      } else {
        cancel(); // disks were lost since the change began
      }
    } else if (isCarriedOut()) {
      world.counters.add("members.done." + goal.name());
      if (after.voters().size() != settled.voters().size()) {
        world.counters.add("members.voters." + after.voters().size());
      }
      goal = null;
      settled = after;
      catalog.publish(after);
    }
  }

  /**
   * Checks a membership that a leader has just appended. May then crash or partition a node, to
   * disrupt the change.
   */
  private void appended(SimulatedNode leader, Membership membership) {
    Violation.unless(
        catalog.hasPlanned(membership) && !membership.voterIds().contains(SimulatedNetwork.ABSENT),
        "MembershipFollowsThePlan",
        () -> leader.id() + " appends " + membership);
    if (membership.planVersion() > MemberPlan.FIRST_AGREED && random.chance(faultShare)) {
      SimulatedNode victim = random.chance(0.7) ? leader : random.pick(cluster.members());
      faults.disturbChange(victim, random.logUniform(1_000, timeoutNanos / 10));
    }
  }

  /**
   * Stops starting and advancing changes. From now on, keeps sending the current plan to all
   * members.
   */
  public void end() {
    ended = true;
    if (!catalog.plan().isAgreed()) {
      found(MemberPlan.FIRST_AGREED);
    }
    spreadForEver();
  }

  private void spreadForEver() {
    catalog.spread(1);
    world.queue.after(timeoutNanos, () -> world.watch(this::spreadForEver));
  }

  /** Whether this quorum includes all new voters, and so can complete the change on its own. */
  public boolean needsOnly(List<SimulatedNode> quorum) {
    List<NodeId> healthy = ids(quorum::contains);
    return catalog.plan().voters().stream()
        .allMatch(node -> healthy.contains(node) || cluster.votesThroughout(node));
  }

  /** Whether each log has committed the plan's voters, and only those. */
  public boolean isCarriedOut() {
    return cluster.invariants().values().stream()
        .map(rules -> rules.committed().membership())
        .allMatch(
            last ->
                last != null && !last.isJoint() && last.planVersion() == catalog.plan().version());
  }

  /** Takes a step to finish the change in progress, and returns whether it is finished. */
  public boolean tryFinish() {
    if (awaitsAbsentNode()) {
      cancel();
    }
    advance();
    catalog.spread(1);
    return goal == null && isCarriedOut();
  }
}
