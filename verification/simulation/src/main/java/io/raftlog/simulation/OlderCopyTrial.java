package io.raftlog.simulation;

import static io.raftlog.simulation.DiskScenario.ELECTION_TIMEOUT;
import static io.raftlog.simulation.DiskScenario.HEARTBEAT;
import static io.raftlog.simulation.DiskScenario.LOG;
import static io.raftlog.simulation.DiskScenario.core;
import static io.raftlog.simulation.DiskScenario.durable;

import io.raftlog.PeerStatus;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedDisk;
import io.raftlog.simulation.cluster.SimulatedNode;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores members from volume snapshots that a candidate can show to be older copies. All
 * invariants must hold, so no acknowledged record may be lost. {@link TwoHistoriesTrial} covers the
 * snapshots that no candidate can recognize.
 */
public final class OlderCopyTrial implements SeededRun {
  enum Case {
    HOLDERS_ARE_ABSENT,
    ALL_ARE_RESTORED,
    ABSENT_DISKS_ARE_LOST,
    MEMBERS_ARE_ONLY_BEHIND
  }

  private final long seconds;
  private final DiskScenario scenario;
  private final SeededRandom random;

  /** A snapshot of each member's disk, by the member's number. */
  private final List<SimulatedDisk> snapshots = new ArrayList<>();

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds has no effect, because each case runs to its end
   * @param trace receives a line for each event, or null
   */
  public OlderCopyTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seconds = seconds;
    // No message is held back, because a late append request would stop a copy before any election.
    // RestoredDiskTrial covers that case.
    this.scenario = new DiskScenario(seed, new DiskScenario.Noise(0.05, 0, true), trace);
    this.random = scenario.random;
  }

  @Override
  public SimulationResult run() {
    return scenario.run("copies", seconds, this::play);
  }

  private void play() {
    Case chosen = scenario.choose(Case.values());
    scenario.clients.start();
    scenario.awaitAllReady();
    takeSnapshots();
    if (random.chance(0.3)) {
      List<SimulatedNode> leader = List.of(scenario.awaitLeader());
      scenario.crash(leader);
      scenario.start(leader);
      scenario.awaitAllReady();
    }
    outdateSnapshots();
    switch (chosen) {
      case HOLDERS_ARE_ABSENT -> restoreWhileHoldersAreAbsent();
      case ALL_ARE_RESTORED -> restoreAllMembers();
      case ABSENT_DISKS_ARE_LOST -> loseTheAbsentDisks();
      case MEMBERS_ARE_ONLY_BEHIND -> electWithMembersThatAreBehind();
    }
    scenario.heal();
    awaitCommits();
    scenario.awaitAllReady();
    scenario.pass(ELECTION_TIMEOUT);
    scenario.nodes.forEach(node -> node.disk().markCaughtUp());
    // A copy that has caught up must count again, so elect a leader without a minority.
    failOver(scenario.groupWith(scenario.awaitLeader(), scenario.minority));
    scenario.heal();
    scenario.checkClients();
  }

  private void takeSnapshots() {
    boolean isStaggered = random.chance(0.5);
    scenario.pass(random.nextLong(10 * HEARTBEAT));
    for (SimulatedNode node : scenario.nodes) {
      snapshots.add(node.disk().snapshot());
      scenario.pass(isStaggered ? random.nextLong(2 * HEARTBEAT) : 0);
    }
  }

  /**
   * Runs until every member knows that all voters have stored an entry that the snapshots lack, and
   * has saved that index with a later write.
   */
  private void outdateSnapshots() {
    long end = snapshots.stream().mapToLong(s -> s.durable(LOG).lastIndex()).max().orElseThrow();
    scenario.await(
        "StoredIndexAdvances",
        "all members to learn that all have stored entry " + (end + 1),
        () -> scenario.nodes.stream().allMatch(node -> core(node).storedByAll() > end));
    long next = scenario.nodes.stream().mapToLong(n -> core(n).nextIndex()).max().orElseThrow();
    scenario.await(
        "Liveness",
        "entry " + next + " on all disks",
        () -> scenario.nodes.stream().allMatch(node -> durable(node).lastIndex() >= next));
  }

  /**
   * A majority, the holders, commits records while the others are away. The holders stop, and some
   * of them are restored. The copies and the members that were away then form a majority, which
   * must not elect a leader.
   */
  private void restoreWhileHoldersAreAbsent() {
    List<SimulatedNode> away = scenario.pick(scenario.minority, scenario.nodes);
    if (random.chance(0.5)) {
      scenario.crash(away);
    }
    scenario.partition(away);
    awaitCommits();
    List<SimulatedNode> holders = scenario.except(away);
    scenario.crash(holders);
    List<SimulatedNode> copies = scenario.pick((int) random.between(1, scenario.minority), holders);
    restore(copies);
    scenario.cluster.network().links().healAll();
    scenario.start(DiskScenario.join(away, copies));
    awaitReports(copies);
    if (random.chance(0.5)) {
      returnHoldersBriefly(away, copies);
    }
    scenario.pass(random.between(2, 6) * ELECTION_TIMEOUT);
  }

  /**
   * Lets the intact holders lead until the copies have the entries that gave them away. The copies
   * may still lack later entries, so their votes must stay weak.
   */
  private void returnHoldersBriefly(List<SimulatedNode> away, List<SimulatedNode> copies) {
    long known = away.stream().mapToLong(node -> core(node).storedByAll()).max().orElseThrow();
    List<SimulatedNode> holders = scenario.except(DiskScenario.join(away, copies));
    away.forEach(node -> scenario.cluster.network().links().starve(node.number()));
    scenario
        .cluster
        .network()
        .withhold(
            envelope ->
                envelope.message() instanceof AppendRequest request
                    && copies.stream()
                        .anyMatch(
                            copy ->
                                copy.id().equals(envelope.to())
                                    && request.prevIndex() >= known
                                    && core(copy).nextIndex() > known));
    scenario.start(holders);
    scenario.runUntil(
        () -> copies.stream().allMatch(node -> durable(node).lastIndex() >= known),
        6 * ELECTION_TIMEOUT);
    scenario.crash(holders);
  }

  /**
   * Restores all members but the leader, whose disk stands for the newest snapshot. The newest
   * member meets a minority of the copies. Then the other copies start, sometimes while the newest
   * member is partitioned. The copies must not elect one of themselves.
   */
  private void restoreAllMembers() {
    List<SimulatedNode> newest = List.of(scenario.awaitLeader());
    stopAllBut(newest);
    scenario.crash(newest);
    List<SimulatedNode> copies = scenario.except(newest);
    restore(copies);
    List<SimulatedNode> early = scenario.pick(scenario.minority, copies);
    scenario.start(DiskScenario.join(newest, early));
    awaitReports(early);
    if (random.chance(0.7)) {
      scenario.partition(newest);
    }
    scenario.start(copies);
    scenario.pass(random.between(4, 8) * ELECTION_TIMEOUT);
  }

  /**
   * Blocks an election with an older copy, although a running member has all records. Starting the
   * absent members with empty disks must end the wait.
   */
  private void loseTheAbsentDisks() {
    List<SimulatedNode> intact = scenario.groupWith(scenario.awaitLeader(), scenario.minority);
    stopAllBut(intact);
    List<SimulatedNode> copy = scenario.pick(1, scenario.except(intact));
    restore(copy);
    scenario.start(copy);
    awaitReports(copy);
    scenario.except(DiskScenario.join(intact, copy)).forEach(scenario::wipe);
    awaitCommits();
  }

  /** Elects a leader with the votes of intact members that lack committed entries. */
  private void electWithMembersThatAreBehind() {
    List<SimulatedNode> behind = scenario.pick(scenario.minority, scenario.nodes);
    scenario.crash(behind);
    awaitCommits();
    List<SimulatedNode> ahead = scenario.except(behind);
    scenario.crash(ahead);
    scenario.start(DiskScenario.join(behind, scenario.pick(1, ahead)));
    awaitCommits();
  }

  private void failOver(List<SimulatedNode> minority) {
    scenario.crash(minority);
    awaitCommits();
  }

  /** Crashes a majority, and waits until the leader has stored its entries and stepped down. */
  private void stopAllBut(List<SimulatedNode> survivors) {
    scenario.crash(scenario.except(survivors));
    scenario.await("Liveness", "the leader to step down", () -> scenario.leader().isEmpty());
    scenario.pass(2 * HEARTBEAT);
  }

  private void restore(List<SimulatedNode> members) {
    for (SimulatedNode node : members) {
      node.restore(snapshots.get(node.number()));
      scenario.world.counters.add("fault.RESTORED");
    }
  }

  /** Waits until each intact member's status names exactly the copies and the absent voters. */
  private void awaitReports(List<SimulatedNode> copies) {
    List<SimulatedNode> absent = scenario.nodes.stream().filter(n -> n.process() == null).toList();
    List<SimulatedNode> intact = scenario.except(DiskScenario.join(copies, absent));
    scenario.await(
        "OlderCopyIsReported",
        "the status to name the older copies and the absent voters",
        () ->
            intact.stream()
                .allMatch(
                    node ->
                        namesExactly(node, "runs on an older copy", copies)
                            && namesExactly(node, "has not responded", absent)));
  }

  private static boolean namesExactly(
      SimulatedNode node, String problem, List<SimulatedNode> peers) {
    return DiskScenario.status(node).peers().stream()
        .filter(peer -> peer.problem().orElse("").startsWith(problem))
        .map(PeerStatus::node)
        .collect(Collectors.toSet())
        .equals(peers.stream().map(SimulatedNode::id).collect(Collectors.toSet()));
  }

  private void awaitCommits() {
    long target = scenario.cluster.committed(LOG).lastIndex() + random.between(3, 12);
    scenario.await(
        "Liveness",
        "the commit of entry " + target,
        () -> scenario.cluster.committed(LOG).lastIndex() >= target);
  }
}
