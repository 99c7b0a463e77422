package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.Consistency;
import io.raftlog.Retention;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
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
  /** The largest drift of a steady clock that the checks allow for. */
  public static final long CLOCK_DRIFT_PPM = 100;

  /** Keeps nothing before the newest snapshot. */
  public static final Retention TIGHT = Retention.NEEDED.withHeldBytes(0);

  static final String LOG = "log0";

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** The time limit of each step of a healed cluster. */
  private static final long STEP_NANOS = 120 * SECOND;

  private final World world;
  private final Cluster cluster;
  private final SeededRandom random;
  private final MachineSettings settings;
  private final Transcript log;
  private final Observations observations;
  private final Hosts hosts;
  private final MachineClients clients;
  private final long electionNanos;
  private boolean isHealed;
  private long nextRepairNanos;

  /** Creates the workload; nothing happens before {@link #runUntil}. */
  public MachineWorkload(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    random = world.newRandom();
    settings = MachineSettings.draw(random, cluster.nodes());
    log = new Transcript(cluster.committed(LOG), world.counters);
    observations = new Observations(log, settings);
    hosts = new Hosts(world, cluster.nodes(), settings);
    clients = new MachineClients(world, log, observations);
    electionNanos = world.settings.replica().electionTimeoutNanos();
    world.trace("settings", LOG, 0, () -> world.settings + " " + settings);
  }

  /** Runs the cluster with clients and the machines' own faults, up to a virtual time. */
  public void runUntil(long nanos) {
    every(random.logUniform(25 * MILLI, 250 * MILLI), clients::call);
    every(random.logUniform(SECOND, 100 * SECOND), clients::snapshot);
    every(random.logUniform(3 * SECOND, 100 * SECOND), host -> hosts.restart(host, false));
    every(
        random.logUniform(SECOND, 30 * SECOND),
        host -> host.threads.stall(random.logUniform(20 * MILLI, 5 * SECOND)));
    while (world.now() < nanos) {
      step();
    }
    isHealed = true;
    hosts.endFaults();
  }

  private void every(long meanNanos, Consumer<Host> action) {
    world.queue.after(
        random.exponential(meanNanos),
        () -> {
          if (!isHealed) {
            List<Host> callable = hosts.callable();
            if (!callable.isEmpty()) {
              world.watch(() -> action.accept(random.pick(callable)));
            }
            every(meanNanos, action);
          }
        });
  }

  private void step() {
    hosts.refresh();
    if (world.now() >= nextRepairNanos) {
      repair();
    }
    world.queue.runUntil(world.now() + 10 * MILLI);
    log.refresh();
    world.check();
  }

  /** Acts as the operator of a stopped machine: skips the command, or starts corrected code. */
  private void repair() {
    nextRepairNanos = world.now() + random.exponential(2 * electionNanos);
    List<Host> stopped =
        hosts.callable().stream()
            .filter(host -> host.phase() == StateStatus.Phase.STOPPED)
            .toList();
    if (stopped.isEmpty()) {
      return;
    }
    Host host = random.pick(stopped);
    if (random.chance(0.3)) {
      hosts.restart(host, random.chance(0.5));
      return;
    }
    clients.skip(host);
    if (isHealed || random.chance(0.8)) {
      nextRepairNanos += 6 * electionNanos; // a second skip would fence this one
    }
    if (!isHealed && random.chance(0.4)) {

      stallOthers(host);
    } else if (!isHealed && random.chance(0.5)) {
      leaveBehind(host);
    }
  }

  /** A stalled machine cannot object to a skip. */
  private void stallOthers(Host host) {
    hosts.callable().stream()
        .filter(other -> other != host)
        .forEach(other -> other.threads.stall(random.between(5, 10) * electionNanos));
  }

  /** Lets the log be trimmed past a skip before the machine that has asked for it reads it. */
  private void leaveBehind(Host host) {
    Links links = cluster.network().links();
    world.queue.after(electionNanos, () -> host.threads.stall(23 * electionNanos));
    world.queue.after(
        5 * electionNanos,
        () -> cluster.nodes().forEach(other -> links.cut(other.number(), host.node.number())));
    world.queue.after(
        20 * electionNanos,
        () -> cluster.nodes().forEach(other -> links.heal(other.number(), host.node.number())));
  }

  /** Checks that the healed cluster comes to rest, and then all that the clients were told. */
  public void settleAndCheck() {
    observations.check();
    alignWallClocks();
    waitFor("MachinesCatchUp", this::haveCaughtUp);
    waitFor("EveryCallCompletes", hosts::areIdle);
    waitFor("MachinesCatchUp", this::haveCaughtUp);
    waitForDueSnapshot();
    if (random.chance(0.3)) {
      failADueSnapshot();
    } else if (random.chance(0.3)) {
      skipAndFallBehind();
    }
    hosts.callable().forEach(host -> submitUntilAnswered(host.node.number()));
    waitFor("TimersFire", () -> model().state.wakeAt() == StateMachine.NEVER);
    waitForDueSnapshot();
    if (world.settings.trims().retention().equals(TIGHT)) {
      waitFor(
          "LogIsTrimmedToTheSnapshot",
          () ->
              hosts.callable().stream()
                  .allMatch(host -> host.replica.reader().startOffset() == log.snapshotOffset()));
    }
    waitFor("MachinesCatchUp", () -> haveCaughtUp() && hosts.areIdle());
    observations.check();
    checkFinalStates();
    if (cluster.nodes().size() > 1) {
      checkObjection();
    }
  }

  /** After a jump of a wall clock, a timer may be due only in many minutes. */
  private void alignWallClocks() {
    long latest =
        LongStream.concat(
                cluster.nodes().stream().mapToLong(SimulatedNode::wallMillis),
                log.lines.stream().mapToLong(line -> line.record().timestamp()))
            .max()
            .orElseThrow();
    cluster.nodes().forEach(node -> node.setWallClock(latest));
  }

  private boolean haveCaughtUp() {
    return hosts.callable().size() == cluster.nodes().size()
        && hosts.callable().stream()
            .map(host -> host.machine.status())
            .allMatch(status -> status.isReady() && status.nextOffset() == log.endOffset());
  }

  private void waitForDueSnapshot() {
    waitFor("DueSnapshotIsWritten", () -> !log.isSnapshotDue(settings.snapshotBytes()));
  }

  /** Makes a snapshot due whose first attempt fails. */
  private void failADueSnapshot() {
    hosts.failNextSnapshot();
    waitFor(
        "EveryNodeAnswers",
        () -> {
          Host host = random.pick(hosts.callable());
          for (int i = 0; i < 8; i++) {
            clients.submit(host, 0, 0);
          }
          return log.isSnapshotDue(settings.snapshotBytes()) || !hosts.failsNextSnapshot();
        });
    waitForDueSnapshot();
  }

  private void skipAndFallBehind() {
    nextRepairNanos = Long.MAX_VALUE;
    Host host = random.pick(hosts.callable());
    clients.submit(host, 0, Command.ALL);
    waitFor("EveryCallCompletes", hosts::areIdle);
    clients.skip(host);
    leaveBehind(host);
    nextRepairNanos = world.now() + 30 * electionNanos;
    while (world.now() < nextRepairNanos - electionNanos) {
      if (random.chance(0.2)) {
        clients.submit(random.pick(hosts.callable()), 0, 0); // entries are deleted at checkpoints
      }
      step();
    }
  }

  private void submitUntilAnswered(int node) {
    waitFor(
        "EveryNodeAnswers",
        () -> {
          Observations.Submit call = clients.submit(hosts.callable().get(node), 500, 0);
          waitFor("EveryCallCompletes", () -> !call.host.hasOpenCalls());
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
    waitFor("EveryCallCompletes", hosts::areIdle);
    Violation.unless(
        hashes.equals(Collections.nCopies(cluster.nodes().size(), model.state.hash())),
        "StatesAreEqual",
        () -> "the nodes have " + hashes + ", the model has " + model.state.hash());
  }

  /** In a healthy cluster, a command that stops only one node cannot be skipped. */
  private void checkObjection() {
    nextRepairNanos = Long.MAX_VALUE;
    int node = random.nextInt(cluster.nodes().size());
    hosts.restart(hosts.callable().get(node), false);
    waitFor(
        "MachinesCatchUp", () -> hosts.callable().get(node).phase() != StateStatus.Phase.RESTORING);
    Host host = hosts.callable().get(node);
    clients.submit(host, 0, 1 << node);
    waitFor("EveryCallCompletes", hosts::areIdle);
    int skips = log.skips.size();
    clients.skip(host);
    waitFor("EveryCallCompletes", hosts::areIdle);
    if (log.snapshotOffset() > host.machine.status().nextOffset()) {
      stallOthers(host); // the snapshot alone must prevent the skip
      clients.skip(host);
      waitFor("EveryCallCompletes", hosts::areIdle);
    }
    Violation.unless(log.skips.size() == skips, "AppliedCommandIsNotSkipped", hosts::toString);
  }

  private Model model() {
    return new Model(log, settings, log.skips.size());
  }

  private void waitFor(String rule, BooleanSupplier condition) {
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
