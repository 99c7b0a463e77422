package io.raftlog.simulation.machines;

import io.raftlog.StateOptions;
import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a state machine on every running node, and aims faults at its saves and loads. Owned by the
 * run's thread.
 */
final class Hosts {
  private static final long MILLI = 1_000_000;

  /** The version of the application's code that a state machine starts with. */
  enum Code {
    /** The installed release, which throws at the commands that poison its node. */
    FAULTY,
    /** The installed release, with the bug of {@link #FAULTY} fixed. */
    CORRECTED,
    /** Corrected code that also understands removed commands, and can load every snapshot. */
    COMPLETE
  }

  final Defects defects;

  private final World world;
  private final List<SimulatedNode> nodes;
  private final MachineSettings settings;
  private final SeededRandom random;
  private final Transcript log;
  private final Links links;
  private final long electionNanos;

  /**
   * All state machines of running processes. Closed state machines are included, because their
   * background jobs may still be running.
   */
  private final List<Host> all = new ArrayList<>();

  private final Map<Integer, Host> current = new TreeMap<>();

  /** The probability with which each kind of fault hits a save or a load. */
  private double faultShare;

  private boolean hasFaults = true;
  private HashChain.Damage nextDamage = HashChain.Damage.NONE;

  /** The offset before which the installed release no longer understands commands. */
  private long droppedBefore;

  Hosts(World world, Cluster cluster, Transcript log, MachineSettings settings) {
    this.log = log;
    this.world = world;
    this.nodes = cluster.nodes();
    this.links = cluster.network().links();
    this.electionNanos = world.settings.replica().electionTimeoutNanos();
    this.defects = new Defects(world);
    this.settings = settings;
    this.random = world.newRandom();
    this.faultShare = random.chance(0.2) ? 0 : 0.4 * random.nextDouble();
    nodes.forEach(node -> node.afterClose(this::close));
  }

  private void close(ReplicaProcess process) {
    for (Host host : all) {
      if (host.process == process) {
        host.close();
        Violation.unless(!host.hasOpenCalls(), "EveryCallCompletes", () -> "closed: " + host);
      }
    }
  }

  /** Removes the state machines of ended processes, and starts one in each new process. */
  void refresh() {
    for (Host host : List.copyOf(all)) {
      if (!host.process.isAlive()) {
        world.counters.add("machine.killed." + host.phase());
        host.unwind();
        all.remove(host);
        current.remove(host.node.number());
      }
    }
    for (SimulatedNode node : nodes) {
      if (node.process() != null && !current.containsKey(node.number())) {
        start(node, Code.FAULTY);
      }
    }
  }

  /** Closes a state machine, and starts another in the same process. */
  Host restart(Host host, Code code) {
    world.counters.add("machine.restarts");
    host.close();
    return start(host.node, code);
  }

  /** Installs a release on all nodes; each runs it from its next start. */
  void install(long dropsBefore) {
    world.counters.add("machine.releases");
    droppedBefore = Math.max(droppedBefore, dropsBefore);
  }

  private Host start(SimulatedNode node, Code code) {
    HashChain.Release release =
        switch (code) {
          case FAULTY -> new HashChain.Release(1 << node.number(), droppedBefore, false);
          case CORRECTED -> new HashChain.Release(0, droppedBefore, false);
          case COMPLETE -> HashChain.Release.COMPLETE;
        };
    Host host = new Host(world, log, this, node, release);
    all.add(host);
    current.put(node.number(), host);
    return host;
  }

  StateOptions optionsOf(SimulatedNode node) {
    return settings.of(node.id().value());
  }

  HashChain newState(Host host) {
    return new HashChain(host.release, settings.ballastWords(), new AimedFaults(host));
  }

  void onPhase(Host host) {
    if (host.phase() == StateStatus.Phase.SAVING) {
      maybeCrash(random.chance(0.6) ? host.node : random.pick(nodes), "atSave");
    }
  }

  private final class AimedFaults implements HashChain.Listener {
    private final Host host;

    AimedFaults(Host host) {
      this.host = host;
    }

    @Override
    public void onApply() {
      defects.strike(Defects.Step.APPLY, host);
    }

    @Override
    public HashChain.Damage onSave() throws IOException {
      boolean isSnapshot = host.threads.isBackground();
      defects.strike(isSnapshot ? Defects.Step.SNAPSHOT : Defects.Step.COMPARISON, host);
      if (random.chance(faultShare / 8)) {
        world.counters.add("machine.saves.thrown");
        throw new IOException("the application cannot save");
      }
      if (!isSnapshot) {
        return HashChain.Damage.NONE;
      }
      maybeSleep();
      HashChain.Damage damage = nextDamage;
      nextDamage = HashChain.Damage.NONE;
      return damage;
    }

    @Override
    public void onLoad() {
      world.counters.add("machine.loads");
      maybeCrash(host.node, "atLoad");
      defects.strike(Defects.Step.LOAD, host);
      maybeSleep();
    }

    private void maybeSleep() {
      if (random.chance(faultShare)) {
        host.threads.sleep(random.logUniform(20 * MILLI, 4_000 * MILLI));
      }
    }
  }

  private void maybeCrash(SimulatedNode node, String occasion) {
    if (!random.chance(faultShare)) {
      return;
    }
    world.queue.after(
        random.logUniform(MILLI / 10, 200 * MILLI),
        () -> {
          if (faultShare > 0 && node.process() != null) {
            world.counters.add("machine.crashes." + occasion);
            node.crash();
            world.queue.after(
                random.logUniform(MILLI, 3_000 * MILLI), () -> world.watch(node::start));
          }
        });
  }

  /** Stalls all other state machines, so that they neither confirm a skip nor object to it. */
  void stallOthers(Host host) {
    callable().stream()
        .filter(other -> other != host)
        .forEach(other -> other.threads.stall(random.between(5, 20) * electionNanos));
  }

  /**
   * Stalls and partitions a state machine that has requested a skip, so that the log can be trimmed
   * past the skip record before the state machine reads it.
   */
  void leaveBehind(Host host) {
    world.queue.after(electionNanos, () -> host.threads.stall(23 * electionNanos));
    world.queue.after(5 * electionNanos, () -> cutOff(host.node, 15 * electionNanos));
  }

  /** Isolates a node from all other nodes for the given time. */
  void cutOff(SimulatedNode node, long nanos) {
    nodes.forEach(other -> links.cutBothWays(other.number(), node.number()));
    world.queue.after(
        nanos, () -> nodes.forEach(other -> links.heal(other.number(), node.number())));
  }

  /**
   * Corrupts the next snapshot. Use this only on a log that is never trimmed, because the state
   * could otherwise be impossible to rebuild.
   */
  void damageNextSnapshot() {
    nextDamage = random.chance(0.5) ? HashChain.Damage.SILENT : HashChain.Damage.UNREADABLE;
  }

  boolean hasFaults() {
    return hasFaults;
  }

  void endFaults() {
    hasFaults = false;
    faultShare = 0;
    nextDamage = HashChain.Damage.NONE;
    defects.endAll();
  }

  /** The state machines that a client can call now. */
  List<Host> callable() {
    return current.values().stream()
        .filter(host -> host.process.isAlive() && !host.node.isPaused())
        .toList();
  }

  /** Whether all calls and background jobs have ended. */
  boolean areIdle() {
    return all.stream()
        .noneMatch(
            host -> host.hasOpenCalls() || (host.threads.isBusy() && !host.threads.isStuck()));
  }

  void unwind() {
    all.forEach(Host::unwind);
  }

  @Override
  public String toString() {
    return current.values().toString();
  }
}
