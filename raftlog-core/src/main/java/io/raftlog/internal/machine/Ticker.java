package io.raftlog.internal.machine;

import io.raftlog.StateMachine;
import java.util.concurrent.TimeUnit;

/**
 * Appends a {@link Signal.Kind#TICK} record to an idle log when a timer is due, because timers run
 * only when a record is applied. The leader's node appends it immediately. The other nodes do so
 * later, since the leader may have no running state machine. Used only by the apply thread.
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

  /**
   * Appends a tick if a timer is due. Call this only when all records have been applied. Returns
   * the nanoseconds until the next tick may be due.
   */
  long work(long wakeAt, boolean leads, long nowNanos) {
    long nowMillis =
        log.ports.wallMillis() - (leads ? 0 : TimeUnit.NANOSECONDS.toMillis(log.electionNanos()));
    if (wakeAt > nowMillis) {
      return TimeUnit.MILLISECONDS.toNanos(wakeAt - Math.max(0, nowMillis));
    }
    // The leader's clock sets a tick's timestamp, so the timer does not run if this node's clock is
    // ahead. Repeat the tick after an election timeout.
    if (signals.isIdle()
        && (wakeAt != tickedFor || nowNanos - tickedNanos >= log.electionNanos())) {
      tickedFor = wakeAt;
      tickedNanos = nowNanos;
      signals.send(new Signal(Signal.Kind.TICK, 0));
    }
    return log.heartbeatNanos();
  }
}
