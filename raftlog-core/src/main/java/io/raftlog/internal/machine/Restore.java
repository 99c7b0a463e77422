package io.raftlog.internal.machine;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.Consistency;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.StaleReadException;
import io.raftlog.StateMachine;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.entry.ControlRun;
import io.raftlog.internal.entry.SubscriptionId;
import io.raftlog.internal.log.ControlOutcome;
import io.raftlog.internal.position.PositionTable;
import java.io.IOException;
import java.util.function.Supplier;

/** Creates a state from the newest snapshot. Owned by the background thread. */
final class Restore<S extends StateMachine> {
  /** A state, and the first record to apply to it. */
  record Restored<S extends StateMachine>(MachineState<S> state, long offset) {}

  private static final ReadOptions LINEARIZABLE =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  private final MachineLog log;
  private final Supplier<S> factory;

  Restore(MachineLog log, Supplier<S> factory) {
    this.log = log;
    this.factory = factory;
  }

  /** Tries until it succeeds, the snapshot is unusable, or the machine is closed. */
  Restored<S> run() throws IOException {
    Progress waiting =
        new Progress(
            log,
            "waits for a leader, and for these members to run a version with state machines: ");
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
        log.info("begins its restore again: " + e.getMessage());
      } catch (NodeClosedException e) {
        log.close(e); // a node that closes refuses the claim; the machine has not failed
      }
      log.ports.sleep(log.heartbeatNanos() / 4);
    }
  }

  /** Keeps the log from being trimmed. Another node may have done so first. */
  private void claim() {
    checkRetained();
    ControlOutcome outcome =
        log.decide(new ControlRun.Claim(SubscriptionId.SNAPSHOT, 0, log.ports.nonce(), 0));
    if (outcome.answer() == PositionTable.Answer.FULL) {
      throw new TooManySubscriptionsException("snapshot", PositionTable.MAX_SUBSCRIPTIONS);
    }
  }

  private Restored<S> load() throws IOException {
    checkRetained();
    long offset = log.snapshotOffset();
    MachineState<S> state = new MachineState<>(factory);
    if (offset > 0) {
      long bytes = new SnapshotInput(log, offset).load(state);
      log.info("has loaded a snapshot: offset=" + offset + " bytes=" + bytes);
    }
    return new Restored<>(state, offset);
  }

  /**
   * A replica that was behind the log's beginning knows the snapshot only when it has caught up.
   */
  private void checkRetained() {
    long start = log.startOffset();
    if (start > Math.max(0, log.snapshotOffset())) {
      log.await(log.replica.reader().readEnd(LINEARIZABLE, log.ports.nowNanos()));
      if (start > log.snapshotOffset()) {
        throw new IllegalStateException(
            "the records before offset "
                + start
                + " were trimmed before the log had a state machine; use a new log");
      }
    }
  }
}
