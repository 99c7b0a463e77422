package io.raftlog.simulation;

import io.raftlog.LogStatus;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.LogImage;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.Settings.DiskSettings;
import io.raftlog.simulation.cluster.Settings.NetworkSettings;
import io.raftlog.simulation.cluster.Settings.RateSettings;
import io.raftlog.simulation.cluster.Settings.ReplicaSettings;
import io.raftlog.simulation.cluster.Settings.WorkloadSettings;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and the common steps of the scripted trials that swap and restore disks. Odd seeds
 * have three members, and even seeds have five. Owned by the run's thread.
 */
final class DiskScenario {
  static final String LOG = "log0";
  static final long MILLI = 1_000_000;
  static final long HEARTBEAT = 50 * MILLI;
  static final long ELECTION_TIMEOUT = 300 * MILLI;

  /** The time limit for each step that must succeed. */
  private static final long STEP_NANOS = 100 * ELECTION_TIMEOUT;

  /**
   * The random disturbances that a trial's script tolerates. Messages are always delayed and
   * duplicated.
   *
   * @param maxLoss the highest share of messages that are lost
   * @param maxHeldBack the highest share of messages that arrive up to ten seconds late
   * @param trims whether a retention and the clients may trim the log
   */
  record Noise(double maxLoss, double maxHeldBack, boolean trims) {}

  final World world;
  final SeededRandom random;
  final Cluster cluster;
  final List<SimulatedNode> nodes;
  final LogClients clients;

  /** The size of the largest minority. */
  final int minority;

  private final long seed;

  DiskScenario(long seed, Noise noise, @Nullable PrintStream trace) {
    this.seed = seed;
    SeededRandom seeded = new SeededRandom(seed);
    this.world =
        new World(settings(seed % 2 == 0 ? 5 : 3, noise, seeded), seeded, new Trace(trace));
    this.random = world.newRandom();
    this.cluster = new Cluster(world);
    this.nodes = cluster.nodes();
    this.clients = new LogClients(world, LOG, nodes);
    this.minority = nodes.size() / 2;
  }

  private static Settings settings(int nodes, Noise noise, SeededRandom random) {
    return new Settings(
        nodes,
        1,
        new ReplicaSettings(
            ELECTION_TIMEOUT,
            HEARTBEAT,
            random.chance(0.3) ? 256 : 1 << 20,
            16 << 20,
            256,
            10 * ELECTION_TIMEOUT,
            1 << 20,
            64 << 20,
            65_536,
            random.chance(0.5) ? 2_048 : 32 << 20,
            random.logUniform(256, 65_536),
            Settings.FORGETS_NOBODY),
        new NetworkSettings(
            MILLI / 2,
            random.logUniform(MILLI / 10, 2 * MILLI),
            random.chance(0.5),
            false,
            random.chance(0.5) ? 0 : random.nextDouble() * noise.maxLoss(),
            random.nextDouble() * 0.1,
            random.chance(0.5) ? 0 : random.nextDouble() * noise.maxHeldBack(),
            0,
            RateSettings.UNBOUNDED),
        new DiskSettings(false, MILLI / 5, MILLI / 5, MILLI / 5, random.chance(0.5)),
        100,
        new WorkloadSettings(2, 1, 2, 60 * MILLI, 32, 2, 0, 0),
        noise.trims() ? TrimSettings.draw(random) : TrimSettings.NEVER);
  }

  /** Chooses one of a trial's cases. Consecutive seeds run each case with both cluster sizes. */
  <T extends Enum<T>> T choose(T[] cases) {
    T chosen = cases[Math.floorMod(seed / 2, cases.length)];
    world.counters.add("disks." + chosen + "." + nodes.size());
    world.trace("case", "all", nodes.size(), chosen::name);
    return chosen;
  }

  /** Runs a script. {@code kind} is the value of {@code -Ddisks} that replays it. */
  SimulationResult run(String kind, long seconds, Runnable script) {
    Violation violation = null;
    try {
      start(nodes);
      script.run();
      world.check();
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Ddisks=" + kind, seed, seconds, violation, world.trace.hash(), world.counters);
  }

  /** Checks the liveness of the repaired cluster, and then the history of the clients. */
  void checkClients() {
    new LivenessCheck(world, cluster, List.of(clients)).run();
    clients.check(cluster.committed(LOG));
  }

  void pass(long nanos) {
    world.queue.runUntil(world.now() + nanos);
    world.check();
  }

  /** Runs until a condition holds or the time is up, and returns whether the condition holds. */
  boolean runUntil(BooleanSupplier condition, long nanos) {
    long deadline = world.now() + nanos;
    while (!condition.getAsBoolean() && world.now() < deadline) {
      pass(5 * MILLI);
    }
    return condition.getAsBoolean();
  }

  /** Runs until a condition holds, and reports a violation of {@code rule} if it never does. */
  void await(String rule, String what, BooleanSupplier condition) {
    Violation.unless(
        runUntil(condition, STEP_NANOS), rule, () -> "waited in vain for " + what + describe());
  }

  SimulatedNode awaitLeader() {
    await("Liveness", "a leader", () -> leader().isPresent());
    return leader().orElseThrow();
  }

  /** Runs until all members are ready voters, and have every entry that is committed by now. */
  void awaitAllReady() {
    long committed = cluster.committed(LOG).lastIndex();
    await(
        "Liveness",
        "all members to be ready",
        () ->
            nodes.stream().allMatch(n -> isSettledVoter(n) && core(n).commitIndex() >= committed));
  }

  private static boolean isSettledVoter(SimulatedNode node) {
    Membership membership = isReady(node) ? core(node).membership() : null;
    return membership != null && !membership.isJoint();
  }

  /** The running leader with the highest term, even if it has committed nothing yet. */
  Optional<SimulatedNode> leader() {
    return nodes.stream()
        .filter(node -> isRunning(node) && core(node).role().kind() == Role.Kind.LEADER)
        .max(Comparator.comparingLong(node -> core(node).term()));
  }

  /** Ends all network faults, and starts the members that are down. */
  void heal() {
    cluster.network().becomeReliable();
    cluster.network().withhold(envelope -> false);
    cluster.network().links().healAll();
    cluster.network().links().feedAll();
    start(nodes);
  }

  /** Cuts all links between a group and the other members. */
  void partition(List<SimulatedNode> group) {
    cluster
        .network()
        .links()
        .cutWhere((from, to) -> group.contains(nodes.get(from)) != group.contains(nodes.get(to)));
  }

  void start(List<SimulatedNode> some) {
    some.forEach(node -> world.watch(node::start));
    world.check();
  }

  /** Crashes members, and waits until their last messages have arrived. */
  void crash(List<SimulatedNode> some) {
    some.forEach(SimulatedNode::crash);
    pass(2 * HEARTBEAT);
  }

  /** Restarts a member with an empty disk. */
  void wipe(SimulatedNode node) {
    node.crash();
    node.wipe();
    world.counters.add("fault.WIPE");
    start(List.of(node));
  }

  /** Draws {@code count} different members, in random order. */
  List<SimulatedNode> pick(int count, List<SimulatedNode> from) {
    List<SimulatedNode> left = new ArrayList<>(from);
    List<SimulatedNode> picked = new ArrayList<>();
    while (picked.size() < count) {
      picked.add(left.remove(random.nextInt(left.size())));
    }
    return picked;
  }

  /** Draws a group of {@code count} members that begins with {@code first}. */
  List<SimulatedNode> groupWith(SimulatedNode first, int count) {
    return join(List.of(first), pick(count - 1, except(List.of(first))));
  }

  /** All members outside of a group. */
  List<SimulatedNode> except(List<SimulatedNode> group) {
    return nodes.stream().filter(node -> !group.contains(node)).toList();
  }

  static List<SimulatedNode> join(List<SimulatedNode> some, List<SimulatedNode> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  static boolean isRunning(SimulatedNode node) {
    ReplicaProcess process = node.process();
    return process != null && !process.hasFailed();
  }

  static boolean isReady(SimulatedNode node) {
    return isRunning(node) && status(node).isReady();
  }

  static ReplicaProcess process(SimulatedNode node) {
    return Objects.requireNonNull(node.process(), () -> node.id() + " is down");
  }

  static RaftCore core(SimulatedNode node) {
    return process(node).core(LOG);
  }

  static LogStatus status(SimulatedNode node) {
    return process(node).replica(LOG).status();
  }

  static LogImage durable(SimulatedNode node) {
    return node.disk().durable(LOG);
  }

  /** Describes the state of all members, for the end of a violation's message. */
  String describe() {
    return nodes.stream().map(DiskScenario::describe).collect(Collectors.joining("; ", ": ", ""));
  }

  private static String describe(SimulatedNode node) {
    if (node.process() == null) {
      return node.id() + " is down";
    }
    RaftCore core = core(node);
    return "%s %s %s term=%s base=%s commit=%s last=%s %s"
        .formatted(
            node.id(),
            status(node).role(),
            core.standing(),
            core.term(),
            core.baseIndex(),
            core.commitIndex(),
            core.nextIndex() - 1,
            status(node).failure().orElse(""));
  }
}
