package io.raftlog.simulation.tables;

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
import io.raftlog.table.internal.TableMachine;
import java.util.Objects;

/** Runs the production state machine of a table in one process. Owned by the run's thread. */
final class TableHost {
  static final String LOG = "log0";

  private static final long PAUSE_POLL_NANOS = 20_000_000;

  final SimulatedNode node;
  final ReplicaProcess process;
  final SimulatedThreads threads;
  final ReplicatedMachine<TableMachine> stateMachine;

  private final World world;

  TableHost(World world, SimulatedNode node, long snapshotBytes) {
    this.world = world;
    this.node = node;
    process = Objects.requireNonNull(node.process());
    threads = new SimulatedThreads(world, process, () -> false);
    Replica replica = process.replica(LOG);
    MachineLog log =
        new MachineLog(
            replica,
            replica.config().maxBatchBytes() / 2,
            Callbacks.onOneThread(threads::callBackLater),
            threads,
            () -> true);
    // The default request limits depend on the heap size, which must not influence a run.
    var options =
        TableMachine.OPTIONS
            .withSnapshotBytes(snapshotBytes)
            .withMaxRequests(50_000)
            .withMaxRequestBytes(8 << 20);
    stateMachine =
        new ReplicatedMachine<>(log, TableMachine::new, options, new RequestHeap(Long.MAX_VALUE));
    threads.repeat(this::round);
    threads.wakeUp();
  }

  private long round() {
    long pauseNanos = stateMachine.doWork();
    StateStatus status = stateMachine.status();
    Violation.unless(
        status.phase() != StateStatus.Phase.STOPPED, "MachineStopsOnlyForCause", status::toString);
    if (stateMachine.hasEnded()) {
      threads.repeat(null);
    }
    return pauseNanos;
  }

  /** Runs an action after a delay. A pause of the process postpones it, and a crash cancels it. */
  void after(long nanos, Runnable action) {
    world.queue.after(
        nanos,
        () -> {
          if (process.isAlive() && process.isPaused()) {
            after(PAUSE_POLL_NANOS, action);
          } else if (process.isAlive()) {
            world.watch(action);
          }
        });
  }
}
