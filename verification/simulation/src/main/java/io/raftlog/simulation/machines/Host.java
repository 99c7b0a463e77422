package io.raftlog.simulation.machines;

import io.raftlog.RaftLogException;
import io.raftlog.StateOptions;
import io.raftlog.StateStatus;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.port.Callbacks;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Life;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One shipped state machine, from its start to its close or the end of its process. Owned by the
 * run's thread.
 */
final class Host {
  final SimulatedNode node;
  final Life life;
  final Replica replica;
  final SimulatedThreads threads;
  final ReplicatedMachine<HashChain> machine;

  private final World world;
  private final List<String> openCalls = new ArrayList<>();
  private final Consumer<Host> onPhase;
  private StateStatus.Phase phase = StateStatus.Phase.RESTORING;

  /** The end of the replica's log when the last state was created. */
  private long knownOffset;

  Host(
      World world,
      SimulatedNode node,
      StateOptions options,
      Function<Host, HashChain> factory,
      Consumer<Host> onPhase) {
    this.world = world;
    this.node = node;
    this.onPhase = onPhase;
    life = Objects.requireNonNull(node.life());
    replica = life.replica(MachineWorkload.LOG);
    threads = new SimulatedThreads(world, node, life);
    MachineLog log =
        new MachineLog(
            replica,
            replica.config().maxBatchBytes() / 2,
            Callbacks.onOneThread(threads::callBackLater),
            threads);
    machine =
        new ReplicatedMachine<>(
            log,
            () -> {
              knownOffset = replica.reader().endOffset();
              return factory.apply(this);
            },
            options);
    threads.repeat(this::round);
    threads.wakeUp();
  }

  private long round() {
    long pauseNanos = machine.doWork();
    StateStatus status = machine.status();
    Violation.unless(status.difference().isEmpty(), "StatesAreEqual", this::toString);
    if (status.isReady() && phase == StateStatus.Phase.RESTORING) {
      checkRestored(status);
    }
    if (status.phase() != phase) {
      world.counters.add("machine.phase." + phase + ".to." + status.phase());
      phase = status.phase();
      world.trace("machine", life.session(), status.nextOffset(), status::toString);
      Violation.unless(
          phase != StateStatus.Phase.STOPPED
              || status.failure().orElse("").contains(HashChain.POISON),
          "MachineStopsOnlyForCause",
          this::toString);
      onPhase.accept(this);
    }
    if (machine.hasEnded()) {
      threads.repeat(null);
    }
    return pauseNanos;
  }

  private void checkRestored(StateStatus status) {
    Violation.unless(status.nextOffset() >= knownOffset, "RestoredStateIsCurrent", this::toString);
    // A later crash would hide a skip that never completes.
    threads.callBackLater(
        () ->
            Violation.unless(
                phase != StateStatus.Phase.RUNNING
                    || openCalls.stream().noneMatch(call -> call.startsWith("skip")),
                "EveryCallCompletes",
                this::toString));
  }

  StateStatus.Phase phase() {
    return phase;
  }

  /** Counts and traces a call, and hands its result or its failure to a check. */
  <T> void track(
      String kind, CompletableFuture<T> call, Consumer<T> onResult, Consumer<Throwable> onFailure) {
    String name = kind + " of " + world.now() + " ns";
    openCalls.add(name);
    var unused =
        call.whenComplete(
            (result, thrown) -> {
              openCalls.remove(name);
              world.counters.add(
                  "machine."
                      + kind
                      + "."
                      + (thrown == null ? "done" : thrown.getClass().getSimpleName()));
              world.trace(
                  kind,
                  life.session(),
                  thrown == null ? 1 : 0,
                  () -> name + ": " + (thrown == null ? result : thrown));
              world.watch(
                  thrown == null ? () -> onResult.accept(result) : () -> onFailure.accept(thrown));
            });
  }

  <T> void track(String kind, CompletableFuture<T> call, Consumer<T> onResult) {
    track(
        kind,
        call,
        onResult,
        thrown ->
            Violation.unless(
                thrown instanceof RaftLogException
                    || thrown instanceof IllegalStateException
                    || thrown instanceof IOException,
                "FailsAsDocumented",
                () -> kind + " failed with " + thrown));
  }

  boolean hasOpenCalls() {
    return !openCalls.isEmpty();
  }

  @Override
  public String toString() {
    return life.session() + " " + machine.status() + " open calls " + openCalls;
  }
}
