package io.raftlog.simulation.machines;

import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Life;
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

  private final World world;
  private final List<SimulatedNode> nodes;
  private final MachineSettings settings;
  private final SeededRandom random;
  private final Thread simulator = Thread.currentThread();

  /** Includes closed machines of running processes: their background jobs may go on. */
  private final List<Host> all = new ArrayList<>();

  private final Map<Integer, Host> current = new TreeMap<>();

  /** The share of saves and loads that each kind of fault strikes. */
  private double faultShare;

  private boolean failsNextSnapshot;

  Hosts(World world, List<SimulatedNode> nodes, MachineSettings settings) {
    this.world = world;
    this.nodes = nodes;
    this.settings = settings;
    this.random = world.newRandom();
    this.faultShare = random.chance(0.2) ? 0 : 0.4 * random.nextDouble();
    nodes.forEach(node -> node.afterClose(this::close));
  }

  private void close(Life life) {
    for (Host host : all) {
      if (host.life == life) {
        host.machine.close();
        Violation.unless(!host.hasOpenCalls(), "EveryCallCompletes", () -> "closed: " + host);
      }
    }
  }

  /** Removes the machines of ended processes, and starts those of new ones. */
  void refresh() {
    for (Host host : List.copyOf(all)) {
      if (!host.life.isAlive()) {
        world.counters.add("machine.killed." + host.phase());
        host.threads.unwind();
        all.remove(host);
        current.remove(host.node.number());
      }
    }
    for (SimulatedNode node : nodes) {
      if (node.life() != null && !current.containsKey(node.number())) {
        start(node, false);
      }
    }
  }

  /** Closes a machine, and starts another in the same process. */
  void restart(Host host, boolean isCorrected) {
    world.counters.add("machine.restarts");
    host.machine.close();
    start(host.node, isCorrected);
  }

  private void start(SimulatedNode node, boolean isCorrected) {
    int bit = isCorrected ? 0 : 1 << node.number();
    Host host =
        new Host(
            world,
            node,
            settings.of(node.id().value()),
            owner -> new HashChain(bit, settings.ballastWords(), new AimedFaults(owner)),
            this::onPhase);
    all.add(host);
    current.put(node.number(), host);
  }

  private void onPhase(Host host) {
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
    public void onSave() throws IOException {
      // A comparison saves on the machine's thread, which is the simulator's.
      boolean isSnapshot = !Thread.currentThread().equals(simulator);
      if (random.chance(faultShare / 8) || (isSnapshot && failsNextSnapshot)) {
        failsNextSnapshot = false;
        world.counters.add("machine.saves.thrown");
        throw new IOException("the application cannot save");
      }
      if (isSnapshot) {
        maybeSleep();
      }
    }

    @Override
    public void onLoad() {
      world.counters.add("machine.loads");
      maybeCrash(host.node, "atLoad");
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
          if (faultShare > 0 && node.life() != null) {
            world.counters.add("machine.crashes." + occasion);
            node.crash();
            world.queue.after(
                random.logUniform(MILLI, 3_000 * MILLI), () -> world.watch(node::start));
          }
        });
  }

  void failNextSnapshot() {
    failsNextSnapshot = true;
  }

  boolean failsNextSnapshot() {
    return failsNextSnapshot;
  }

  void endFaults() {
    faultShare = 0;
  }

  /** The machines that a client can call now. */
  List<Host> callable() {
    return current.values().stream()
        .filter(host -> host.life.isAlive() && !host.node.isPaused())
        .toList();
  }

  /** Whether all calls and background jobs have ended. */
  boolean areIdle() {
    return all.stream().noneMatch(host -> host.hasOpenCalls() || host.threads.hasJobs());
  }

  void unwind() {
    all.forEach(host -> host.threads.unwind());
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
