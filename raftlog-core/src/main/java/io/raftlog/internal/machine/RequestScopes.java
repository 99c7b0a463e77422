package io.raftlog.internal.machine;

import io.raftlog.BackpressureException;
import io.raftlog.NodeId;
import io.raftlog.internal.replica.port.FeatureLevels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Announces scoped request ids in the log before the first one is appended. Any thread may call
 * {@link #tryUse}; the state machine's thread calls {@link #work}.
 *
 * <p>An older version finds no id in a scoped command, so it would apply a retry again and diverge
 * silently. It stops at the announcement instead. The announcement is also part of the replicated
 * state, so scoped ids keep working after a restart while a member is down.
 */
final class RequestScopes {
  private final MachineLog log;
  private final SignalSender signals;
  private volatile boolean isWanted;
  private volatile boolean isAnnounced;

  RequestScopes(MachineLog log, SignalSender signals) {
    this.log = log;
    this.signals = signals;
  }

  /** Returns null if a scoped id may be appended now, or else the reason to retry later. */
  @Nullable BackpressureException tryUse() {
    if (isAnnounced) {
      return null;
    }
    isWanted = true;
    log.ports.wakeUp();
    List<NodeId> older = olderPeers();
    return new BackpressureException(
        log.message(
            older.isEmpty()
                ? "the state machine is not ready for scoped request ids yet. The command was not applied; retry it"
                : "the first scoped request id needs all members at feature level 9, but one of %s is down or older. The command was not applied; start or upgrade that member, then retry"
                    .formatted(older)));
  }

  void work(RequestTable table) {
    if (table.hasScopes()) {
      isAnnounced = true;
    } else if (isWanted && signals.isIdle()) {
      isWanted = false;
      if (olderPeers().isEmpty()) {
        signals.send(new Signal(Signal.Kind.SCOPED_REQUESTS, 0));
      } else {
        // An idle log exchanges no messages, so the known levels may be out of date.
        var unused = log.readCurrentEnd();
      }
    }
  }

  private List<NodeId> olderPeers() {
    return log.replica.members().peersBelow(FeatureLevels.SCOPED_REQUESTS);
  }
}
