package io.raftlog.internal.machine;

import io.raftlog.StateMachine;
import java.util.concurrent.TimeUnit;

/**
 * Appends a record to an idle log when a timer is due. The leader's node does so immediately. The
 * others do so later, since the leader may have no running state machine. Owned by the state
 * machine's thread.
 */
final class Ticker {
  private final MachineLog log;
  private final SignalSender signals;
  private long tickedFor = StateMachine.NEVER;
  private long tickedNanos;

  Ticker(MachineLog log, SignalSender signals) {
    this.log = log;
    this.signals = signals;
  }

  /** To be called when all records are applied. Returns the nanoseconds until the next tick. */
  long work(long wakeAt, boolean leads, long nowNanos) {
    long nowMillis =
        log.ports.wallMillis() - (leads ? 0 : TimeUnit.NANOSECONDS.toMillis(log.electionNanos()));
    if (wakeAt > nowMillis) {
      return TimeUnit.MILLISECONDS.toNanos(wakeAt - Math.max(0, nowMillis));
    }
    // A tick has no effect if this node's clock is ahead of the leader's.
    if (signals.isIdle()
        && (wakeAt != tickedFor || nowNanos - tickedNanos >= log.electionNanos())) {
      tickedFor = wakeAt;
      tickedNanos = nowNanos;
      signals.send(new Signal(Signal.Kind.TICK, 0));
    }
    return log.heartbeatNanos();
  }
}
