package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.Consistency;
import io.raftlog.Retention;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Drives the state machines of a cluster as clients and an operator do, and checks them. Owned by
 * the run's thread.
 */
public final class MachineWorkload implements AutoCloseable {
  /** The largest drift of a monotonic clock that the checks allow for. */
  public static final long CLOCK_DRIFT_PPM = 100;

  /** Keeps nothing before the newest snapshot. */
  public static final Retention TIGHT = Retention.NEEDED.withHeldBytes(0);

  static final String LOG = "log0";

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** The time limit for each wait after the cluster has been healed. */
  private static final long STEP_NANOS = 120 * SECOND;

  final Transcript log;
  final Hosts hosts;
  final MachineClients clients;
  final Operator operator;

  private final World world;
  private final Cluster cluster;
  private final SeededRandom random;
  private final MachineSettings settings;
  private final Observations observations;

  /** Creates the workload; nothing happens before {@link #runUntil}. */
  public MachineWorkload(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    random = world.newRandom();
    settings = MachineSettings.draw(random, cluster.nodes());
    log = new Transcript(cluster.committed(LOG), world.counters);
    observations = new Observations(log, settings, world.counters);
    hosts = new Hosts(world, cluster, log, settings);
    clients = new MachineClients(world, log, observations);
    operator = new Operator(world, cluster.nodes(), log, observations, hosts, clients);
    world.trace("settings", LOG, 0, () -> world.settings + " " + settings);
  }

  /** Runs the cluster until a virtual time, with client calls and state machine faults. */
  public void runUntil(long nanos) {
    every(random.logUniform(25 * MILLI, 250 * MILLI), clients::call);
    every(random.logUniform(SECOND, 100 * SECOND), host -> clients.snapshot(host, offset -> {}));
    every(random.logUniform(3 * SECOND, 100 * SECOND), operator::release);
    every(random.logUniform(SECOND, 60 * SECOND), host -> hosts.defects.draw(host.node));
    every(random.logUniform(5 * SECOND, 500 * SECOND), operator::rebuild);
    if (world.settings.trims().retention().equals(Retention.FOREVER)) {
      every(random.logUniform(3 * SECOND, 100 * SECOND), host -> hosts.damageNextSnapshot());
    }
    every(
        random.logUniform(3 * SECOND, 100 * SECOND),
        host -> hosts.restart(host, Hosts.Code.FAULTY));
    every(
        random.logUniform(SECOND, 30 * SECOND),
        host -> host.threads.stall(random.logUniform(20 * MILLI, 5 * SECOND)));
    while (world.now() < nanos) {
      step();
    }
    hosts.endFaults();
  }

  private void every(long meanNanos, Consumer<Host> action) {
    world.queue.after(
        random.exponential(meanNanos),
        () -> {
          if (hosts.hasFaults()) {
            List<Host> callable = hosts.callable();
            if (!callable.isEmpty()) {
              world.watch(() -> action.accept(random.pick(callable)));
            }
            every(meanNanos, action);
          }
        });
  }

  void step() {
    hosts.refresh();
    operator.maybeRepair();
    world.queue.runUntil(world.now() + 10 * MILLI);
    log.refresh();
    world.check();
  }

  /**
   * Checks that the healed cluster becomes idle, and then verifies all results that the clients
   * received.
   */
  public void settleAndCheck() {
    observations.check();
    alignWallClocks();
    waitForRest();
    waitForDueSnapshot();
    waitForRest();
    Drills drills = new Drills(world, cluster, this);
    drills.runOne();
    waitForRest();
    hosts.callable().forEach(this::waitForAnAnswer);
    alignWallClocks(); // records that were committed after the healing may have later timestamps
    waitFor("TimersFire", () -> model().state.wakeAt() == StateMachine.NEVER);
    waitForDueSnapshot();
    if (world.settings.trims().retention().equals(TIGHT)) {
      waitFor(
          "LogIsTrimmedToTheSnapshot",
          () ->
              hosts.callable().stream()
                  .allMatch(host -> host.replica.reader().startOffset() == log.snapshotOffset()));
    }
    waitForRest();
    observations.check();
    checkFinalStates();
    if (cluster.nodes().size() > 1) {
      drills.skipAnAppliedCommand();
    }
  }

  /**
   * Sets all wall clocks to the latest time seen. After a clock jump, a timer might otherwise not
   * fire for many minutes.
   */
  private void alignWallClocks() {
    long latest =
        LongStream.concat(
                cluster.nodes().stream().mapToLong(SimulatedNode::wallMillis),
                log.lines.stream().mapToLong(line -> line.record().timestamp()))
            .max()
            .orElseThrow();
    cluster.nodes().forEach(node -> node.setWallClock(latest));
  }

  /** Waits until all state machines are healthy and caught up, and no call is pending. */
  void waitForRest() {
    waitFor("MachinesCatchUp", this::haveCaughtUp);
    waitForCalls();
    waitFor("MachinesCatchUp", () -> haveCaughtUp() && hosts.areIdle());
  }

  void waitForCalls() {
    waitFor("EveryCallCompletes", hosts::areIdle);
  }

  boolean haveCaughtUp() {
    return hosts.callable().size() == cluster.nodes().size()
        && hosts.callable().stream()
            .allMatch(host -> !operator.isTroubled(host) && isCurrent(host.machine.status()));
  }

  private boolean isCurrent(StateStatus status) {
    return status.isReady() && status.nextOffset() == log.endOffset();
  }

  boolean isSnapshotDue() {
    return log.isSnapshotDue(settings.snapshotBytes());
  }

  void waitForDueSnapshot() {
    waitFor("DueSnapshotIsWritten", () -> !isSnapshotDue());
  }

  void waitForAnAnswer(Host host) {
    waitFor(
        "EveryNodeAnswers",
        () -> {
          Observations.Submit call = clients.submit(host, 500, 0);
          waitFor("EveryCallCompletes", () -> !host.hasOpenCalls());
          return call.outcome instanceof Answer;
        });
  }

  private void checkFinalStates() {
    Model model = model();
    world.counters.addAll(model.counters);
    List<Long> hashes = new ArrayList<>();
    for (Host host : hosts.callable()) {
      host.track(
          "query.final", host.machine.query(Consistency.LOCAL, HashChain::hash), hashes::add);
    }
    waitForCalls();
    Violation.unless(
        hashes.equals(Collections.nCopies(cluster.nodes().size(), model.state.hash())),
        "StatesAreEqual",
        () -> "the nodes have " + hashes + ", the model has " + model.state.hash());
  }

  private Model model() {
    return new Model(log, settings, log.skips.size());
  }

  void waitFor(String rule, BooleanSupplier condition) {
    long deadline = world.now() + STEP_NANOS;
    while (!condition.getAsBoolean()) {
      Violation.unless(
          world.now() < deadline,
          rule,
          () ->
              "not within "
                  + STEP_NANOS / SECOND
                  + " s; the log has "
                  + log.startOffset()
                  + " to "
                  + log.endOffset()
                  + "; "
                  + hosts);
      for (int i = 0; i < 10; i++) {
        step();
      }
    }
  }

  /** Ends the real threads of the background jobs. */
  @Override
  public void close() {
    hosts.unwind();
  }
}
