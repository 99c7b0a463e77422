package io.raftlog.simulation.machines;

import io.raftlog.RaftLogException;
import io.raftlog.StateStatus;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.machine.RequestHeap;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs and checks one production {@link ReplicatedMachine}, until it is closed or its process ends.
 * Owned by the run's thread.
 */
final class Host {
  /**
   * A stop of the state machine: the offset of the record at which it stopped, the time, and the
   * end offset of the committed log at that time.
   */
  private record Stop(long offset, long nanos, long endOffset) {}

  final SimulatedNode node;
  final ReplicaProcess process;
  final Replica replica;
  final HashChain.Release release;
  final SimulatedThreads threads;
  final ReplicatedMachine<HashChain> machine;

  private final World world;
  private final Transcript log;
  private final Hosts hosts;
  private final List<String> openCalls = new ArrayList<>();
  private final List<Stop> stops = new ArrayList<>();
  private StateStatus.Phase phase = StateStatus.Phase.RESTORING;

  /** When the phase began, by the node's monotonic clock. */
  private long phaseNanos;

  /** The last state that was created, and the end of the replica's log at that time. */
  private @Nullable HashChain state;

  private long knownOffset;
  private Runnable onState = () -> {};

  /** The committed end offset when the state machine was closed or its process ended. */
  private long endedAtOffset = Long.MAX_VALUE;

  Host(World world, Transcript log, Hosts hosts, SimulatedNode node, HashChain.Release release) {
    this.world = world;
    this.log = log;
    this.hosts = hosts;
    this.node = node;
    this.release = release;
    process = Objects.requireNonNull(node.process());
    replica = process.replica(MachineWorkload.LOG);
    threads = new SimulatedThreads(world, process, () -> hosts.defects.mayHangRound(node));
    MachineLog machineLog =
        new MachineLog(
            replica,
            replica.config().maxBatchBytes() / 2,
            Callbacks.onOneThread(threads::callBackLater),
            threads,
            () -> true);
    machine =
        new ReplicatedMachine<>(
            machineLog, this::newState, hosts.optionsOf(node), new RequestHeap(Long.MAX_VALUE));
    threads.repeat(this::round);
    threads.watch(this::watch);
    threads.wakeUp();
  }

  private HashChain newState() {
    knownOffset = replica.reader().endOffset();
    onState.run();
    onState = () -> {};
    state = hosts.newState(this);
    return state;
  }

  /** Runs an action once, when a restore has chosen its snapshot. */
  void atNextState(Runnable action) {
    onState = action;
  }

  private long round() {
    long pauseNanos = machine.doWork();
    if (!threads.isUnwound()) {
      observe(machine.status());
    }
    if (machine.hasEnded()) {
      threads.repeat(null);
    }
    return pauseNanos;
  }

  private void observe(StateStatus status) {
    Violation.unless(
        status.difference().isEmpty() || log.hasBadSnapshots(), "StatesAreEqual", this::toString);
    Violation.unless(
        status.phase() != StateStatus.Phase.RUNNING
            || log.reloadOffset() < knownOffset
            || log.reloadOffset() >= status.nextOffset(),
        "RebuildReachesAllNodes",
        this::toString);
    if (status.phase() == phase) {
      if (phase == StateStatus.Phase.SAVING) {
        checkNotReadySince(phaseNanos);
      }
      return;
    }
    if (phase == StateStatus.Phase.RESTORING && status.phase() == StateStatus.Phase.RUNNING) {
      checkRestored(status);
    }
    world.counters.add("machine.phase." + phase + ".to." + status.phase());
    phase = status.phase();
    phaseNanos = process.nowNanos();
    world.trace("machine", process.session(), status.nextOffset(), status::toString);
    if (phase == StateStatus.Phase.STOPPED) {
      stops.add(new Stop(status.nextOffset(), world.now(), log.endOffset()));
      Violation.unless(
          failure().contains(HashChain.POISON)
              || failure().contains(HashChain.BAD_SNAPSHOT)
              || (status.difference().isPresent() && log.hasBadSnapshots()),
          "MachineStopsOnlyForCause",
          this::toString);
    }
    hosts.onPhase(this);
  }

  private void checkRestored(StateStatus status) {
    Violation.unless(status.nextOffset() >= knownOffset, "RestoredStateIsCurrent", this::toString);
    // Check now that pending skips have completed, because a later crash would hide a skip that
    // never completes.
    threads.callBackLater(
        () ->
            Violation.unless(
                phase != StateStatus.Phase.RUNNING || !hasOpenCall("skip"),
                "EveryCallCompletes",
                this::toString));
  }

  private void watch(long roundNanos) {
    machine.watch();
    checkNotReadySince(roundNanos);
  }

  private void checkNotReadySince(long busyNanos) {
    Violation.unless(
        process.nowNanos() - busyNanos < StateStatus.MAX_DELAY.toNanos()
            || !machine.status().isReady(),
        "ReadyMachineKeepsUp",
        this::toString);
  }

  /**
   * Closes the state machine, and checks that all its calls complete, even if the application's
   * code hangs.
   */
  void close() {
    endedAtOffset = Math.min(endedAtOffset, log.endOffset());
    machine.close();
    threads.runCallbacks();
    Violation.unless(
        openCalls.stream().allMatch(call -> call.startsWith("read")),
        "EveryCallCompletes",
        () -> "closed: " + this);
  }

  /** Ends the real threads, because the process or the run has ended. */
  void unwind() {
    endedAtOffset = Math.min(endedAtOffset, log.lines.size());
    threads.unwind();
  }

  /**
   * Whether this state machine had already lost the effects of a command when the command was
   * skipped: it had ended, or had stopped at or before the command since {@code sinceNanos}.
   */
  boolean hasLost(Transcript.Skip skip, long sinceNanos) {
    return endedAtOffset <= skip.offset()
        || stops.stream()
            .anyMatch(
                stop ->
                    stop.offset() <= skip.commandOffset()
                        && stop.nanos() >= sinceNanos
                        && stop.endOffset() <= skip.offset());
  }

  /** Whether the state came from a corrupt snapshot, or loading such a snapshot failed. */
  boolean isDamaged() {
    return phase == StateStatus.Phase.STOPPED
        ? failure().contains(HashChain.BAD_SNAPSHOT)
        : phase == StateStatus.Phase.RUNNING && state != null && state.isDamaged();
  }

  StateStatus.Phase phase() {
    return phase;
  }

  /** Why the state machine has stopped; empty if it has not. */
  String failure() {
    return machine.status().failure().orElse("");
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
                  process.session(),
                  thrown == null ? 1 : 0,
                  () -> name + ": " + (thrown == null ? result : thrown));
              world.watch(
                  thrown == null ? () -> onResult.accept(result) : () -> onFailure.accept(thrown));
            });
  }

  <T> void track(String kind, CompletableFuture<T> call, Consumer<T> onResult) {
    track(kind, call, onResult, thrown -> checkDocumented(kind, thrown));
  }

  static void checkDocumented(String kind, Throwable thrown) {
    Violation.unless(
        thrown instanceof RaftLogException
            || thrown instanceof IllegalStateException
            || thrown instanceof IOException,
        "FailsAsDocumented",
        () -> kind + " failed with " + thrown);
  }

  boolean hasOpenCall(String kind) {
    return openCalls.stream().anyMatch(call -> call.startsWith(kind));
  }

  boolean hasOpenCalls() {
    return !openCalls.isEmpty();
  }

  @Override
  public String toString() {
    return process.session() + " " + machine.status() + " open calls " + openCalls;
  }
}
