package io.raftlog.simulation.machines;

import io.raftlog.StateStatus;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Repairs and updates the machines by the steps of docs/use/state-machines.md. Owned by the run's
 * thread.
 */
final class Operator {
  private static final long MILLI = 1_000_000;

  private final World world;
  private final List<SimulatedNode> nodes;
  private final Transcript log;
  private final Observations observations;
  private final Hosts hosts;
  private final MachineClients clients;
  private final SeededRandom random;
  private final long electionNanos;
  private long nextRepairNanos;
  private boolean isAway;

  Operator(
      World world,
      List<SimulatedNode> nodes,
      Transcript log,
      Observations observations,
      Hosts hosts,
      MachineClients clients) {
    this.world = world;
    this.nodes = nodes;
    this.log = log;
    this.observations = observations;
    this.hosts = hosts;
    this.clients = clients;
    this.random = world.newRandom();
    this.electionNanos = world.settings.replica().electionTimeoutNanos();
  }

  /** An operator who is away makes no repair by itself. */
  void setAway(boolean away) {
    isAway = away;
  }

  /** Repairs one machine, if it is time to look. */
  void maybeRepair() {
    if (isAway || world.now() < nextRepairNanos) {
      return;
    }
    nextRepairNanos = world.now() + random.exponential(2 * electionNanos);
    List<Host> troubled = hosts.callable().stream().filter(this::isTroubled).toList();
    if (troubled.isEmpty()) {
      return;
    }
    Host host = random.pick(troubled);
    if (host.threads.isStuck()) {
      if (random.chance(0.15)) {
        hosts.restart(host, Hosts.Code.FAULTY);
      }
    } else if (!waitsForACall() || (hosts.hasFaults() && random.chance(0.1))) {
      repair(host);
    }
  }

  /** Whether a machine has stopped, hangs for good, or has a bad snapshot to load or behind it. */
  boolean isTroubled(Host host) {
    return host.phase() == StateStatus.Phase.STOPPED
        || host.threads.isStuck()
        || needsRebuild(host);
  }

  private boolean needsRebuild(Host host) {
    return host.isDamaged() || (!hosts.hasFaults() && log.isDamaged(log.snapshotOffset()));
  }

  /** A second skip or rebuild would fence the first. */
  private boolean waitsForACall() {
    return hosts.callable().stream()
        .anyMatch(host -> host.hasOpenCall("skip") || host.hasOpenCall("rebuild"));
  }

  private void repair(Host host) {
    boolean maySkip = host.failure().contains("raftlog machine skip");
    if (needsRebuild(host) && !maySkip) {
      rebuild(host);
    } else if (random.chance(0.3) || !maySkip) {
      hosts.restart(host, random.chance(0.5) ? Hosts.Code.CORRECTED : Hosts.Code.FAULTY);
    } else {
      skip(host);
      if (hosts.hasFaults() && random.chance(0.3)) {
        hosts.stallOthers(host);
      } else if (hosts.hasFaults() && random.chance(0.2)) {
        hosts.leaveBehind(host);
      }
    }
  }

  /** Asks to skip the command at which a machine has stopped. */
  void skip(Host host) {
    skip(host, host.machine.status().nextOffset(), Set.of());
  }

  void overruleOthers(Host host) {
    skip(
        host,
        host.machine.status().nextOffset(),
        members(member -> !member.equals(host.node.id().value())));
  }

  private Set<String> members(Predicate<String> which) {
    return nodes.stream().map(node -> node.id().value()).filter(which).collect(Collectors.toSet());
  }

  private void skip(Host host, long offset, Set<String> overruled) {
    observations.askedToSkip(offset, overruled);
    String kind = overruled.isEmpty() ? "skip" : "skip.overruling";
    host.track(
        kind,
        host.machine.skip(offset, overruled),
        done ->
            observations.atEnd.add(
                () ->
                    Violation.unless(
                        log.isSkipped(offset),
                        "AcknowledgedSkipIsThere",
                        () -> "no skip of " + offset)),
        thrown -> {
          Host.checkDocumented(kind, thrown);
          maybeOverrule(host, offset, String.valueOf(thrown.getMessage()));
        });
  }

  /** Follows a refusal's advice, and overrules the members that it names, or else its own. */
  private void maybeOverrule(Host host, long offset, String refusal) {
    if (!isAway && refusal.contains("overrule") && random.chance(0.6)) {
      Set<String> named = members(refusal::contains);
      skip(host, offset, named.isEmpty() ? Set.of(host.node.id().value()) : named);
    }
  }

  /** Rebuilds from a sound snapshot, which the log may have lost, or from the first command. */
  void rebuild(Host host) {
    List<Long> sound = log.soundSnapshots();
    rebuild(host, sound.get(sound.size() - (int) random.logUniform(1, sound.size())), at -> {});
  }

  /** Hands the new snapshot's offset to an action. */
  void rebuild(Host host, long fromOffset, LongConsumer then) {
    // A rebuild needs code for all commands. It may fail at a bug, and is then tried again.
    boolean restarts =
        host.release.droppedBefore() > 0 || (!host.release.isLenient() && random.chance(0.5));
    Host builder = restarts ? hosts.restart(host, Hosts.Code.COMPLETE) : host;
    long atLeast = log.endOffset();
    builder.track(
        "rebuild",
        builder.machine.rebuildFrom(fromOffset),
        offset -> {
          observations.wasSaved(offset, atLeast);
          then.accept(offset);
        },
        thrown -> {
          if (!(thrown instanceof IllegalArgumentException) || log.startOffset() == 0) {
            Host.checkDocumented("rebuild", thrown);
          }
        });
  }

  /** Removes an old command: takes a snapshot, and then restarts one machine after the other. */
  void release(Host host) {
    clients.snapshot(
        host,
        offset -> {
          hosts.install(offset);
          rollOut(0);
        });
  }

  private void rollOut(int node) {
    world.queue.after(
        random.logUniform(MILLI, 1_000 * MILLI),
        () -> {
          if (hosts.hasFaults() && node < nodes.size()) {
            hosts.callable().stream()
                .filter(host -> host.node.number() == node)
                .forEach(host -> world.watch(() -> hosts.restart(host, Hosts.Code.FAULTY)));
            rollOut(node + 1);
          }
        });
  }
}
