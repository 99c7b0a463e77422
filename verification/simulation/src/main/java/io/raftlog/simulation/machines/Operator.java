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
 * Simulates an operator who repairs and upgrades the state machines, as described in
 * docs/use/state-machines.md. Owned by the run's thread.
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

  /** Suspends or resumes the periodic repairs. */
  void setAway(boolean away) {
    isAway = away;
  }

  /** Repairs one unhealthy state machine, if the next inspection is due. */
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

  /**
   * Whether a state machine has stopped, hangs permanently, or is affected by a corrupt snapshot.
   */
  boolean isTroubled(Host host) {
    return host.phase() == StateStatus.Phase.STOPPED
        || host.threads.isStuck()
        || needsRebuild(host);
  }

  private boolean needsRebuild(Host host) {
    return host.isDamaged() || (!hosts.hasFaults() && log.isDamaged(log.snapshotOffset()));
  }

  /** Whether a skip or rebuild is in progress. Starting a second one would fence the first. */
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

  /** Requests a skip of the command at which a state machine has stopped. */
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

  /**
   * Sometimes retries a rejected skip as the error message advises. Overrules the members that the
   * message names, or the calling member if it names none.
   */
  private void maybeOverrule(Host host, long offset, String refusal) {
    if (!isAway && refusal.contains("overrule") && random.chance(0.6)) {
      Set<String> named = members(refusal::contains);
      skip(host, offset, named.isEmpty() ? Set.of(host.node.id().value()) : named);
    }
  }

  /**
   * Rebuilds the state from the first command or from an intact snapshot. The chosen starting point
   * may already have been trimmed.
   */
  void rebuild(Host host) {
    List<Long> sound = log.soundSnapshots();
    rebuild(host, sound.get(sound.size() - (int) random.logUniform(1, sound.size())), at -> {});
  }

  /** Rebuilds the state from an offset, and passes the new snapshot's offset to {@code then}. */
  void rebuild(Host host, long fromOffset, LongConsumer then) {
    // A rebuild needs code that understands all commands. If it hits a bug, a later repair retries
    // it.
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
          log.refresh(); // the first trim may have been committed in this step
          if (!(thrown instanceof IllegalArgumentException) || log.startOffset() == 0) {
            Host.checkDocumented("rebuild", thrown);
          }
        });
  }

  /**
   * Deploys a release that drops an old command type: takes a snapshot, and then restarts the state
   * machines one by one.
   */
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
