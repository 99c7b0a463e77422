package io.raftlog.simulation.machines;

import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Injects exceptions and hangs into the simulated state machine, regardless of which command it is
 * applying. Owned by the simulation thread.
 */
final class Defects {
  /** The end time of a permanent defect, or the duration of a permanent hang. */
  static final long NEVER = SimulatedThreads.NEVER;

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** A call of the application's code. */
  enum Step {
    APPLY,
    /** Saving a snapshot on the background thread. */
    SNAPSHOT,
    /** A save on the apply thread, made to compare states. */
    COMPARISON,
    LOAD
  }

  enum Effect {
    THROWS,
    HANGS,
    HANGS_FOR_GOOD
  }

  /**
   * One injected defect.
   *
   * @param node the affected node, or null for all nodes
   * @param isOnce whether the defect affects only one call
   */
  record Defect(
      Step step, Effect effect, @Nullable SimulatedNode node, boolean isOnce, long untilNanos) {
    static Defect once(Step step, Effect effect, @Nullable SimulatedNode node) {
      return new Defect(step, effect, node, true, NEVER);
    }
  }

  private final World world;
  private final SeededRandom random;
  private final List<Defect> active = new ArrayList<>();

  Defects(World world) {
    this.world = world;
    this.random = world.newRandom();
  }

  /** Begins a random defect: for one call, for a time on this node, or for a time on all nodes. */
  void draw(SimulatedNode node) {
    Step step =
        random.pick(
            List.of(
                Step.APPLY,
                Step.APPLY,
                Step.SNAPSHOT,
                Step.SNAPSHOT,
                Step.COMPARISON,
                Step.LOAD,
                Step.LOAD));
    Effect effect = random.chance(0.3) ? Effect.THROWS : random.pick(List.of(Effect.values()));
    long untilNanos = world.now() + random.logUniform(200 * MILLI, 8 * SECOND);
    add(
        switch (random.nextInt(4)) {
          case 0 -> new Defect(step, effect, null, false, untilNanos);
          case 1 -> new Defect(step, effect, node, false, untilNanos);
          default -> Defect.once(step, effect, node);
        });
  }

  void add(Defect defect) {
    world.trace(
        "defect",
        defect.node() == null ? "all" : defect.node().id().value(),
        active.size(),
        defect::toString);
    active.add(defect);
  }

  boolean isActive(Defect defect) {
    return active.contains(defect);
  }

  void endAll() {
    active.clear();
  }

  /** Whether the next round of the node's apply thread may hang. */
  boolean mayHangRound(SimulatedNode node) {
    for (Defect defect : active) {
      boolean isInRound = defect.step() == Step.APPLY || defect.step() == Step.COMPARISON;
      if (isInRound && defect.effect() != Effect.THROWS && hits(defect, node)) {
        return true;
      }
    }
    return false;
  }

  private boolean hits(Defect defect, SimulatedNode node) {
    return (defect.node() == null || defect.node() == node) && world.now() < defect.untilNanos();
  }

  /** Throws or hangs if the step has a defect on this host. Called by the application's code. */
  void strike(Step step, Host host) {
    for (Defect defect : active) {
      if (defect.step() == step && hits(defect, host.node)) {
        strike(defect, host);
        return;
      }
    }
  }

  private void strike(Defect defect, Host host) {
    if (defect.isOnce()) {
      active.remove(defect);
    }
    String what = "machine.defects." + defect.step() + "." + defect.effect();
    world.counters.add(what);
    world.trace("strike", host.process.session(), 0, () -> what);
    switch (defect.effect()) {
      case THROWS -> throw new IllegalStateException(HashChain.POISON);
      case HANGS -> host.threads.hang(random.logUniform(200 * MILLI, 8 * SECOND));
      case HANGS_FOR_GOOD -> host.threads.hang(NEVER);
    }
  }
}
