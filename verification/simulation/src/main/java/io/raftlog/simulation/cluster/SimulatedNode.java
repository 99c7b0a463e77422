package io.raftlog.simulation.cluster;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.invariants.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Simulates a machine: a disk, a clock, and a process that can be killed, paused and restarted. */
public final class SimulatedNode {

  private final World world;
  private final int number;
  private final NodeId id;
  private final MemberPlan configured;
  private final SimulatedClock clock;
  private final SeededRandom random;
  private final Map<String, Invariants> invariants;
  private SimulatedDisk disk;
  private final List<SimulatedDisk> replacedDisks = new ArrayList<>();
  private @Nullable SimulatedNetwork network;
  private @Nullable ReplicaProcess process;
  private int starts;
  private boolean paused;
  private boolean refused;
  private Consumer<ReplicaProcess> afterClose = closed -> {};
  private Runnable afterWipe = () -> {};
  private MemberPlan plan;
  private boolean isMember;

  SimulatedNode(
      World world,
      int number,
      NodeId id,
      List<NodeId> founders,
      Map<String, Invariants> invariants) {
    this.world = world;
    this.number = number;
    this.id = id;
    this.isMember = founders.contains(id);
    this.configured = MemberPlan.configured(isMember ? founders : List.of(id, founders.get(0)));
    this.plan = configured;
    this.invariants = invariants;
    this.random = world.newRandom();
    long drift = world.settings.clockDriftPpm();
    this.clock =
        new SimulatedClock(
            world.queue,
            random.chance(0.2)
                ? Long.MAX_VALUE - random.nextLong(60_000_000_000L)
                : random.nextLong(),
            drift == 0 ? 0 : random.between(-drift, drift));
    this.disk = new SimulatedDisk(world, id.value());
  }

  void connect(SimulatedNetwork to) {
    network = to;
  }

  /** Sets the listener that is called after a process has shut down cleanly. */
  public void afterClose(Consumer<ReplicaProcess> listener) {
    afterClose = listener;
  }

  /** Sets the listener that is called after the disk was replaced by an empty one. */
  public void afterWipe(Runnable listener) {
    afterWipe = listener;
  }

  /**
   * The membership plan for a starting process: the stored plan, or else the configured members.
   */
  MemberPlan plan() {
    return plan;
  }

  /**
   * Passes a membership plan to the running process. If the cluster has agreed on the plan, also
   * stores it for the next start.
   */
  public void learn(MemberPlan next) {
    world.trace("learn", id.value(), next.version(), next::toString);
    if (next.isAgreed()) {
      plan = next;
    }
    if (process != null) {
      process.plan(next);
    }
  }

  /** Whether the newest membership plan includes this node. The node itself may not know yet. */
  public boolean isMember() {
    return isMember;
  }

  void setMember(boolean member) {
    isMember = member;
  }

  /** Whether a process runs and leads one of the logs, as far as it knows. */
  public boolean leads() {
    return process != null && process.leads();
  }

  public Map<String, Invariants> invariants() {
    return invariants;
  }

  public @Nullable SimulatedNetwork network() {
    return network;
  }

  World world() {
    return world;
  }

  public int number() {
    return number;
  }

  public NodeId id() {
    return id;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  SimulatedClock clock() {
    return clock;
  }

  public long wallMillis() {
    return clock.wallMillis();
  }

  public void setWallClock(long millis) {
    clock.jumpWallClock(millis - clock.wallMillis());
  }

  /** The running process, or null. */
  public @Nullable ReplicaProcess process() {
    return process;
  }

  public boolean isPaused() {
    return paused;
  }

  /**
   * Starts the process if it is not running. It may refuse to start, because of the data on its
   * disk.
   */
  public void start() {
    if (process != null) {
      return;
    }
    paused = false;
    refused = false;
    starts++;
    ReplicaProcess started = new ReplicaProcess(world, this, starts);
    process = started;
    world.trace("start", id.value(), starts, () -> "life " + starts);
    try {
      started.open();
      Violation.unless(
          !disk.mustRefuse(), "RefusesCorruption", () -> id + " started from a corrupted disk");
    } catch (NodeStartException e) {
      process = null;
      refused = true;
      started.end();
      disk.crash();
      world.counters.add("node.refusedStart");
      world.trace("refuses", id.value(), starts, () -> String.valueOf(e.getMessage()));
      Violation.unless(disk.justifiesStop(), "StartsAfterCrash", () -> id + ": " + e.getMessage());
    }
  }

  /** Whether the last start was refused, because the data on the disk is corrupted. */
  public boolean hasRefusedToStart() {
    return refused;
  }

  /** Simulates a power failure. The other nodes do not notice that their connections broke. */
  public void vanish() {
    SimulatedNetwork connected = network;
    network = null;
    crash();
    network = connected;
  }

  /** Simulates a power failure. The other nodes may notice that their connections broke. */
  public void crash() {
    if (process != null) {
      process.end();
      process = null;
      world.counters.add("node.crashes");
      world.trace("crash", id.value(), starts, () -> "");
      if (network != null) {
        network.disconnected(this);
      }
    }
    disk.crash();
  }

  /** Replaces the disk by an empty one. The process must be down. */
  public void wipe() {
    world.trace("wipe", id.value(), starts, () -> "");
    replacedDisks.add(disk);
    disk = new SimulatedDisk(world, id.value());
    refused = false;
    plan = configured;
    afterWipe.run();
  }

  /** Replaces the disk by an older snapshot of it. The process must be down. */
  public void restore(SimulatedDisk snapshot) {
    swapIn(snapshot);
    invariants.values().forEach(rules -> rules.onRestore(snapshot.incarnation()));
  }

  /** Replaces the disk by one that this node has used before. The process must be down. */
  public void swapIn(SimulatedDisk other) {
    world.trace("restore", id.value(), starts, () -> "");
    replacedDisks.add(disk);
    disk = other;
  }

  /** Pauses or resumes the process. Its clocks continue meanwhile. */
  public void pause(boolean pauses) {
    paused = pauses;
    world.trace(pauses ? "pause" : "resume", id.value(), starts, () -> "");
    if (!pauses && process != null) {
      process.wakeUp();
    }
  }

  /** Called by a process that has shut down cleanly. */
  public void closed(ReplicaProcess closed) {
    disk.close();
    process = null;
    world.trace("closed", id.value(), starts, () -> "");
    afterClose.accept(closed);
  }

  /**
   * Whether the disk with the member's incarnation durably holds an entry and all before it. For a
   * disk that was replaced, its content at that time counts, because an acknowledgement sent before
   * may still be in flight.
   */
  boolean durablyHolds(Member member, String logId, long index, long hash) {
    return holds(disk, member, logId, index, hash)
        || replacedDisks.stream().anyMatch(old -> holds(old, member, logId, index, hash));
  }

  private static boolean holds(
      SimulatedDisk of, Member member, String logId, long index, long hash) {
    return of.incarnation().equals(member.incarnation()) && of.durable(logId).holds(index, hash);
  }
}
