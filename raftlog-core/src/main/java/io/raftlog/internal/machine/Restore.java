package io.raftlog.internal.machine;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.StaleReadException;
import io.raftlog.StateMachine;
import java.io.IOException;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Creates a state from a snapshot. Owned by the background thread.
 *
 * <p>It first waits until this replica has all that the cluster has committed. Otherwise:
 *
 * <ol>
 *   <li>A release drops a command, after a snapshot has covered its last use.
 *   <li>A node that was away, or was emptied, starts with that release. It knows no such snapshot.
 *   <li>It applies the old commands with the new code, and has a wrong state.
 * </ol>
 *
 * <p>After a crash, a replica may also have forgotten that a command which it answered is
 * committed.
 */
final class Restore<S extends StateMachine> {
  private final MachineLog log;
  private final Supplier<S> factory;
  private final LongUnaryOperator choice;
  private volatile long offset = MachineLog.UNCLAIMED;

  /** The choice gets the newest snapshot's offset, and returns the one to load; 0 for none. */
  Restore(MachineLog log, Supplier<S> factory, LongUnaryOperator choice) {
    this.log = log;
    this.factory = factory;
    this.choice = choice;
  }

  /** The chosen snapshot's offset; negative before the choice. Any thread. */
  long offset() {
    return offset;
  }

  /** Tries until it succeeds, the snapshot is unusable, or the machine is closed. */
  MachineState<S> run() throws IOException {
    Progress waiting =
        new Progress(
            log,
            "is waiting for a leader, and for these members to run a version that supports state machines: ");
    while (true) {
      log.checkOpen();
      try {
        if (log.snapshotOffset() == MachineLog.UNCLAIMED
            && log.replica.machine().areMembersReady()) {
          claim();
        }
        if (log.snapshotOffset() != MachineLog.UNCLAIMED) {
          return load();
        }
        waiting.report(log.replica.machine().olderMembers());
      } catch (NoLeaderException
          | AppendOutcomeUnknownException
          | BackpressureException
          | OffsetTrimmedException
          | StaleReadException e) {
        log.info("is retrying its restore: " + e.getMessage());
      } catch (NodeClosedException e) {
        log.close(e); // a node that closes refuses the claim; the machine has not failed
      }
      log.ports.sleep(log.heartbeatNanos() / 4);
    }
  }

  /** Another node may have claimed the log first. */
  private void claim() {
    log.awaitCurrent();
    long start = log.startOffset();
    if (log.snapshotOffset() != MachineLog.UNCLAIMED) {
      return;
    }
    log.checkOpen();
    checkRetained(start, 0);
    log.claim(0);
  }

  private MachineState<S> load() throws IOException {
    log.awaitCurrent();
    long start = log.startOffset(); // first: it never passes a snapshot that is read after it
    long chosen = choice.applyAsLong(log.snapshotOffset());
    log.checkOpen();
    offset = chosen;
    checkRetained(start, chosen);
    MachineState<S> state = new MachineState<>(factory);
    if (chosen > 0) {
      long bytes = new SnapshotInput(log, chosen).load(state);
      log.info("has loaded a snapshot: offset=%s bytes=%s".formatted(chosen, bytes));
    }
    return state;
  }

  private void checkRetained(long start, long from) {
    if (start > from) {
      throw new IllegalStateException(
          "the records before offset %s%s"
              .formatted(
                  start,
                  log.snapshotOffset() > from
                      ? " were trimmed"
                      : " were trimmed before the log had a state machine; use a new log. If its machine was removed by mistake, run `raftlog machine rebuild` with the log's end"));
    }
  }
}
