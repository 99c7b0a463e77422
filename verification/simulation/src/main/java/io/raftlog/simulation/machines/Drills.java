package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.Retention;
import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.machines.Defects.Defect;
import io.raftlog.simulation.machines.Defects.Effect;
import io.raftlog.simulation.machines.Defects.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Injects a single fault into a healed cluster, to check the state machine guarantees that hold
 * only in the absence of other faults. Each such scenario is called a drill. The simulated operator
 * makes no repairs during a drill. Owned by the run's thread.
 */
final class Drills {
  private final World world;
  private final Cluster cluster;
  private final MachineWorkload workload;
  private final Transcript log;
  private final Hosts hosts;
  private final MachineClients clients;
  private final Operator operator;
  private final SeededRandom random;
  private final long electionNanos;

  Drills(World world, Cluster cluster, MachineWorkload workload) {
    this.world = world;
    this.cluster = cluster;
    this.workload = workload;
    this.log = workload.log;
    this.hosts = workload.hosts;
    this.clients = workload.clients;
    this.operator = workload.operator;
    this.random = world.newRandom();
    this.electionNanos = world.settings.replica().electionTimeoutNanos();
  }

  /** Runs one of the drills that this cluster allows. */
  void runOne() {
    List<Runnable> drills =
        new ArrayList<>(
            List.of(
                this::failADueSnapshot,
                this::failAllSaves,
                this::closeWhileApplyHangs,
                this::skipAndFallBehind,
                this::skipAnAnsweredCommand));
    if (cluster.nodes().size() > 1) {
      drills.add(this::hangASave);
    }
    if (cluster.nodes().size() > 2) {
      drills.add(this::repeatAndFallBehind);
      drills.add(this::correctDuringASkip);
    }
    if (world.settings.trims().retention().equals(Retention.FOREVER)) {
      drills.add(this::replaceABadSnapshot);
      drills.add(this::releaseWhileANodeIsAway);
    }
    operator.setAway(true);
    random.pick(drills).run();
    hosts.defects.endAll();
    operator.setAway(false);
  }

  private Host anyHost() {
    return random.pick(hosts.callable());
  }

  private List<Host> othersThan(Host host) {
    return hosts.callable().stream().filter(other -> other != host).toList();
  }

  private void failADueSnapshot() {
    strikeADueSnapshot(Defect.once(Step.SNAPSHOT, Effect.THROWS, null));
    workload.waitForDueSnapshot();
  }

  private void hangASave() {
    strikeADueSnapshot(Defect.once(Step.SNAPSHOT, Effect.HANGS_FOR_GOOD, null));
    workload.waitForDueSnapshot();
  }

  private void strikeADueSnapshot(Defect defect) {
    hosts.defects.add(defect);
    workload.waitFor(
        "EveryNodeAnswers",
        () -> {
          Host host = anyHost();
          for (int i = 0; i < 8; i++) {
            clients.submit(host, 0, 0);
          }
          return workload.isSnapshotDue() || !hosts.defects.isActive(defect);
        });
  }

  private void failAllSaves() {
    long failures = log.saveFailures();
    strikeADueSnapshot(new Defect(Step.SNAPSHOT, Effect.THROWS, null, false, Defects.NEVER));
    workload.waitFor(
        "FailedSaveIsShown",
        () ->
            log.saveFailures() > failures
                && hosts.callable().stream()
                    .allMatch(host -> host.machine.status().snapshotFailure().isPresent()));
    long shown = log.saveFailures();
    workload.waitFor("FailedSaveIsTriedAgain", () -> log.saveFailures() > shown);
    Violation.unless(
        log.parts() == 0,
        "FailedSavesDoNotFillTheLog",
        () -> "the second attempt has appended " + log.parts() + " parts");
  }

  private void closeWhileApplyHangs() {
    Host host = anyHost();
    hosts.defects.add(Defect.once(Step.APPLY, Effect.HANGS_FOR_GOOD, host.node));
    clients.submit(host, 0, 0);
    workload.waitFor("EveryNodeAnswers", host.threads::isStuck);
    clients.queryLocally(host);
    clients.snapshot(host, offset -> {});
    workload.waitFor("EveryCallCompletes", () -> !host.hasOpenCall("query"));
    workload.waitFor("ReadyMachineKeepsUp", () -> !host.machine.status().isReady());
    hosts.restart(host, Hosts.Code.CORRECTED);
  }

  private void skipAndFallBehind() {
    Host host = anyHost();
    clients.submit(host, 0, Command.ALL);
    workload.waitForCalls();
    othersThan(host).forEach(other -> other.threads.stall(5 * electionNanos));
    operator.overruleOthers(host);
    hosts.leaveBehind(host);
    submitFor(29 * electionNanos, hosts.callable());
  }

  /**
   * Partitions a node just after it has submitted a command. The log may trim the command and evict
   * its producer before the node learns the outcome.
   */
  private void repeatAndFallBehind() {
    Host host = anyHost();
    clients.submitUntilAnswered(host); // registers the producer
    workload.waitForCalls();
    clients.submitUntilAnswered(host);
    Links links = cluster.network().links();
    links.cutWhere((from, to) -> to == host.node.number()); // The node can still send the command.
    world.queue.after(electionNanos / 2, () -> hosts.cutOff(host.node, 25 * electionNanos));
    submitFor(26 * electionNanos, othersThan(host));
  }

  /**
   * Keeps submitting commands for a while. Trimmed entries are deleted only at a checkpoint, and
   * only new entries trigger a checkpoint.
   */
  private void submitFor(long nanos, List<Host> submitters) {
    for (long endNanos = world.now() + nanos; world.now() < endNanos; workload.step()) {
      if (random.chance(0.2)) {
        clients.submit(random.pick(submitters), 0, 0);
      }
    }
  }

  /**
   * Lets a node confirm the skip of a command, and then restarts it with corrected code that can
   * apply the command. The node is partitioned, so it cannot object to the skip.
   */
  private void correctDuringASkip() {
    takeSnapshot();
    restartAll(Hosts.Code.FAULTY);
    workload.waitForRest();
    Host host = anyHost();
    clients.submit(host, 0, allNodeBits());
    workload.waitForCalls();
    List<Host> others = othersThan(host);
    others.get(0).threads.stall(10 * electionNanos);
    operator.skip(host);
    world.queue.after(
        2 * electionNanos,
        () ->
            world.watch(
                () -> {
                  Host corrected = hosts.restart(others.get(1), Hosts.Code.CORRECTED);
                  corrected.atNextState(() -> hosts.cutOff(corrected.node, 15 * electionNanos));
                  clients.queryLocally(corrected);
                }));
    workload.waitForCalls();
  }

  private int allNodeBits() {
    return (1 << cluster.nodes().size()) - 1;
  }

  /**
   * Deploys code that throws, on all nodes, at a command that the previous code applied
   * successfully. Then tries to skip the command.
   */
  private void skipAnAnsweredCommand() {
    restartAll(Hosts.Code.CORRECTED);
    workload.waitForRest();
    Observations.Submit call = clients.submit(anyHost(), 0, allNodeBits());
    workload.waitForCalls();
    if (call.outcome instanceof Answer answer) {
      workload.waitFor("AppliedCommandIsMarked", () -> log.markedOffset() > answer.offset());
      restartAll(Hosts.Code.FAULTY);
      Host host = anyHost();
      workload.waitFor("MachinesCatchUp", () -> host.phase() != StateStatus.Phase.RESTORING);
      operator.skip(host);
      workload.waitForCalls();
    }
  }

  private void restartAll(Hosts.Code code) {
    hosts.callable().forEach(host -> hosts.restart(host, code));
  }

  private void replaceABadSnapshot() {
    hosts.damageNextSnapshot();
    takeSnapshot();
    restartAll(Hosts.Code.CORRECTED);
    workload.waitFor(
        "MachinesCatchUp",
        () ->
            hosts.callable().stream()
                .noneMatch(host -> host.phase() == StateStatus.Phase.RESTORING));
    List<Long> rebuilt = new ArrayList<>();
    workload.waitFor(
        "RebuildReachesAllNodes",
        () -> {
          operator.rebuild(anyHost(), 0, rebuilt::add);
          workload.waitForCalls();
          return !rebuilt.isEmpty();
        });
    workload.waitFor("RebuildReachesAllNodes", workload::haveCaughtUp);
  }

  /**
   * Deploys a release that no longer supports old commands. One node is down while the last such
   * command is applied, and may also lose its disk.
   */
  private void releaseWhileANodeIsAway() {
    workload.waitFor("Liveness", () -> cluster.whole().size() == cluster.nodes().size());
    Host away = anyHost();
    boolean isEmptied = cluster.mayLose(away.node) && random.chance(0.5);
    if (cluster.nodes().size() > 2) {
      away.node.crash();
    }
    workload.waitForAnAnswer(anyHost());
    hosts.install(takeSnapshot());
    away.node.crash();
    if (isEmptied) {
      away.node.wipe();
      cluster.hasLost(away.node);
    }
    away.node.start();
    workload.waitForRest();
    hosts.callable().forEach(clients::queryLocally);
  }

  private long takeSnapshot() {
    List<Long> offsets = new ArrayList<>();
    workload.waitFor(
        "DueSnapshotIsWritten",
        () -> {
          clients.snapshot(anyHost(), offsets::add);
          workload.waitForCalls();
          return !offsets.isEmpty();
        });
    return offsets.get(0);
  }

  /**
   * Checks that a command that stops only one node cannot be skipped, even while the other nodes
   * are too busy to object. Leaves that node stopped.
   */
  void skipAnAppliedCommand() {
    operator.setAway(true);
    takeSnapshot(); // the faulty code must not replay earlier commands
    Host host = hosts.restart(anyHost(), Hosts.Code.FAULTY);
    workload.waitForRest();
    clients.submit(random.pick(othersThan(host)), 0, 1 << host.node.number());
    workload.waitForCalls();
    int skips = log.skips.size();
    if (random.chance(0.5)) {
      hosts.stallOthers(host);
      operator.skip(host);
    } else {
      operator.overruleOthers(host); // the other nodes can still object
    }
    workload.waitForCalls();
    if (log.snapshotOffset() > host.machine.status().nextOffset()) {
      hosts.stallOthers(host);
      operator.overruleOthers(host); // the snapshot alone must prevent the skip
      workload.waitForCalls();
    }
    Violation.unless(log.skips.size() == skips, "AppliedCommandIsNotSkipped", hosts::toString);
  }
}
