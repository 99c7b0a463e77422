package io.raftlog.simulation;

import static io.raftlog.simulation.DiskScenario.ELECTION_TIMEOUT;
import static io.raftlog.simulation.DiskScenario.HEARTBEAT;
import static io.raftlog.simulation.DiskScenario.LOG;
import static io.raftlog.simulation.DiskScenario.core;
import static io.raftlog.simulation.DiskScenario.durable;

import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage.Kind;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedDisk;
import io.raftlog.simulation.cluster.SimulatedNetwork;
import io.raftlog.simulation.cluster.SimulatedNode;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Swaps the disks of a minority while a log is bootstrapped: members restart with empty disks, and
 * their old disks return. All invariants must hold, and the log must start afterwards.
 */
public final class BootstrapTrial implements SeededRun {
  private static final String LOG_STARTS = "LogStarts";
  private static final int RANDOM_STEPS = 10;

  enum Case {
    FIRST_ENTRY_IS_LOST,
    OLD_DISK_RETURNS,
    ONE_FOLLOWER_HAS_THE_FIRST_ENTRY,
    RANDOM_SWAPS,
    TWO_UNFINISHED_BOOTSTRAPS
  }

  private final long seconds;
  private final DiskScenario scenario;
  private final SeededRandom random;
  private final SimulatedNetwork network;

  /** All disks of each member whose disk has changed, oldest first. */
  private final Map<SimulatedNode, List<SimulatedDisk>> changed = new LinkedHashMap<>();

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds has no effect, because each case runs to its end
   * @param trace receives a line for each event, or null
   */
  public BootstrapTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seconds = seconds;
    this.scenario = new DiskScenario(seed, new DiskScenario.Noise(0.05, 0.05, true), trace);
    this.random = scenario.random;
    this.network = scenario.cluster.network();
  }

  @Override
  public SimulationResult run() {
    return scenario.run("bootstrap", seconds, this::play);
  }

  private void play() {
    scenario.clients.start();
    switch (scenario.choose(Case.values())) {
      case FIRST_ENTRY_IS_LOST -> loseTheFirstEntry();
      case OLD_DISK_RETURNS -> returnTheOldDisk();
      case ONE_FOLLOWER_HAS_THE_FIRST_ENTRY -> leaveTheFirstEntryToOneFollower();
      case RANDOM_SWAPS -> swapAtRandom();
      case TWO_UNFINISHED_BOOTSTRAPS -> leaveTwoBootstrapsUnfinished();
    }
    scenario.heal();
    awaitStart();
    emptyTheLosingDisks();
    scenario.awaitAllReady();
    scenario.checkClients();
  }

  /**
   * Wipes the first leader before any other member has the first entry. The other members have seen
   * its formation id in heartbeats, and sometimes in the vote requests of a second election.
   */
  private SimulatedNode loseTheFirstEntry() {
    SimulatedNode first = electWithoutEntries();
    scenario.pass(random.nextLong(4 * HEARTBEAT));
    if (random.chance(0.5)) {
      scenario.crash(List.of(first));
      scenario.start(List.of(first));
      scenario.runUntil(() -> scenario.leader().isPresent(), 4 * ELECTION_TIMEOUT);
    }
    // Late messages of the lost disk could still bring the first entry to an empty member.
    network.withhold(envelope -> envelope.message().kind() == Kind.APPEND_REQUEST);
    wipe(first);
    return first;
  }

  /** Lets no member receive entries, and returns a leader once it has stored the first entry. */
  private SimulatedNode electWithoutEntries() {
    scenario.nodes.forEach(node -> network.links().starve(node.number()));
    scenario.await(
        LOG_STARTS,
        "a leader with the first entry",
        () -> scenario.leader().filter(node -> durable(node).lastIndex() > 0).isPresent());
    return scenario.awaitLeader();
  }

  /**
   * Bootstraps the log again after the first entry was lost, and commits records while a minority
   * stays empty. The first leader's old disk then returns, and forms a majority with the empty
   * members. It must not be elected.
   */
  private void returnTheOldDisk() {
    SimulatedNode first = loseTheFirstEntry();
    SimulatedNode second = electWithoutEntries();
    List<SimulatedNode> empty =
        scenario.pick(scenario.minority, scenario.except(List.of(first, second)));
    network.withhold(envelope -> isAppendTo(empty, envelope));
    scenario.except(empty).forEach(node -> network.links().feed(node.number()));
    scenario.runUntil(() -> scenario.cluster.committed(LOG).lastIndex() > 3, 4 * ELECTION_TIMEOUT);

    network.withhold(envelope -> false);
    scenario.partition(DiskScenario.join(List.of(first), empty));
    network.links().feedAll();
    swapIn(first, disksOf(first).get(0));
    scenario.pass(random.between(4, 8) * ELECTION_TIMEOUT);
  }

  /**
   * Wipes the first leader when one follower has the first entry, but does not know of a commit.
   * Some of that follower's elections then fail, so it can win only unanimously.
   */
  private void leaveTheFirstEntryToOneFollower() {
    SimulatedNode first = electWithoutEntries();
    SimulatedNode follower = random.pick(scenario.except(List.of(first)));
    network.links().feed(follower.number());
    network.withhold(
        envelope ->
            envelope.message().kind() == Kind.VOTE_RESPONSE
                || (envelope.message().kind() == Kind.APPEND_RESPONSE
                    && durable(follower).lastIndex() > 0));
    scenario.runUntil(() -> durable(follower).lastIndex() > 0, ELECTION_TIMEOUT);
    wipe(first);
    scenario.pass(random.between(2, 8) * ELECTION_TIMEOUT);
  }

  /**
   * Lets the first leader's old disk return while only the second leader has its own first entry.
   * Both then skip terms, so each needs a unanimous election, and each ignores the other.
   */
  private void leaveTwoBootstrapsUnfinished() {
    SimulatedNode first = loseTheFirstEntry();
    List<SimulatedNode> second = List.of(electWithoutEntries());
    network.withhold(envelope -> envelope.message().kind() == Kind.VOTE_RESPONSE);
    scenario.crash(second);
    swapIn(first, disksOf(first).get(0));
    scenario.start(second);
    scenario.pass(random.between(2, 6) * ELECTION_TIMEOUT);
  }

  /** Swaps disks at random, while entries reach few members and other messages arrive late. */
  private void swapAtRandom() {
    for (int step = 0; step < RANDOM_STEPS; step++) {
      int unreached = random.chance(0.6) ? scenario.nodes.size() : scenario.minority;
      List<SimulatedNode> deaf = scenario.pick(unreached, scenario.nodes);
      double late = random.nextInt(3) * 0.1;
      network.withhold(envelope -> isAppendTo(deaf, envelope) || random.chance(late));
      scenario.runUntil(() -> scenario.leader().isPresent(), 4 * ELECTION_TIMEOUT);
      scenario.pass(random.nextLong(ELECTION_TIMEOUT));
      SimulatedNode any = random.pick(scenario.nodes);
      swap(random.chance(0.6) ? scenario.leader().orElse(any) : any);
      network.deliverWithheld(random.chance(0.3) ? 0.1 : 0);
    }
  }

  /** Gives a member an empty or an earlier disk, or only restarts it if its disk must stay. */
  private void swap(SimulatedNode node) {
    if (!changed.containsKey(node) && changed.size() == scenario.minority) {
      node.crash();
      scenario.start(List.of(node));
    } else if (!changed.containsKey(node) || random.chance(0.3)) {
      wipe(node);
    } else {
      swapIn(node, random.pick(disksOf(node)));
    }
  }

  private static boolean isAppendTo(List<SimulatedNode> receivers, Envelope envelope) {
    return envelope.message().kind() == Kind.APPEND_REQUEST
        && receivers.stream().anyMatch(node -> node.id().equals(envelope.to()));
  }

  private void wipe(SimulatedNode node) {
    List<SimulatedDisk> disks = disksOf(node);
    scenario.wipe(node);
    disks.add(node.disk());
  }

  private void swapIn(SimulatedNode node, SimulatedDisk disk) {
    node.crash();
    node.swapIn(disk);
    scenario.world.counters.add("fault.OLD_DISK");
    scenario.start(List.of(node));
  }

  private List<SimulatedDisk> disksOf(SimulatedNode node) {
    return changed.computeIfAbsent(node, n -> new ArrayList<>(List.of(n.disk())));
  }

  /**
   * Waits until the members with unchanged disks are ready. The log must start by itself, unless
   * two unfinished bootstraps block each other. The operator then empties the changed members.
   */
  private void awaitStart() {
    scenario.runUntil(this::hasStarted, 10 * ELECTION_TIMEOUT);
    scenario.await(LOG_STARTS, "the log to start", () -> hasStarted() || formations() > 1);
    if (!hasStarted()) {
      scenario.world.counters.add("disks.blockedBootstraps");
      List.copyOf(changed.keySet()).forEach(this::wipe);
      scenario.await(LOG_STARTS, "the log to start with emptied members", this::hasStarted);
    }
  }

  private boolean hasStarted() {
    return scenario.except(List.copyOf(changed.keySet())).stream().allMatch(DiskScenario::isReady);
  }

  private long formations() {
    return scenario.nodes.stream()
        .map(node -> core(node).hardState())
        .filter(HardState::isBootstrapped)
        .map(HardState::formation)
        .distinct()
        .count();
  }

  /** Empties the disks of a bootstrap that has lost. Their members must not be ready. */
  private void emptyTheLosingDisks() {
    SimulatedNode unchanged = scenario.except(List.copyOf(changed.keySet())).get(0);
    UUID winner = core(unchanged).hardState().formation();
    for (SimulatedNode node : scenario.nodes) {
      HardState state = core(node).hardState();
      if (state.isBootstrapped() && !state.formation().equals(winner)) {
        Violation.unless(
            changed.containsKey(node) && !DiskScenario.isReady(node),
            "BootstrappedOnce",
            () -> node.id() + " has joined a second bootstrap" + scenario.describe());
        scenario.world.counters.add("disks.losingBootstraps");
        wipe(node);
      }
    }
  }
}
