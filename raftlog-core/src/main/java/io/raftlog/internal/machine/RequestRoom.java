package io.raftlog.internal.machine;

import io.raftlog.StateOptions;

/**
 * Keeps room for this node's request ids: sets the limits that its requests carry, and ends the
 * expiry in order when that holds ids back. Owned by the machine's thread; the public methods and
 * {@link #limits} are for any thread.
 */
public final class RequestRoom {
  private final MachineLog log;
  private final SignalSender signals;
  private final StateOptions options;
  private volatile StateOptions limits;
  private volatile boolean isUsed;
  private long checkedNanos;

  RequestRoom(MachineLog log, SignalSender signals, StateOptions options) {
    this.log = log;
    this.signals = signals;
    this.options = options;
    this.limits = options;
    this.checkedNanos = log.ports.nowNanos() - log.electionNanos();
  }

  StateOptions limits() {
    return limits;
  }

  /** Whether the machine keeps request ids, and its options leave their limits to the heap. */
  public boolean needsShare() {
    return isUsed
        && options.maxRequests() == StateOptions.DEFAULT.maxRequests()
        && options.maxRequestBytes() == StateOptions.DEFAULT.maxRequestBytes();
  }

  /** Lowers the limits so that the ids take at most this much heap. */
  public void setShare(long heapBytes) {
    long wanted =
        (long) options.maxRequests() * StateOptions.REQUEST_HEAP_BYTES + options.maxRequestBytes();
    double share = Math.min(1, (double) heapBytes / wanted);
    limits =
        options
            .withMaxRequests(Math.max(1, (int) (share * options.maxRequests())))
            .withMaxRequestBytes(Math.max(1, (long) (share * options.maxRequestBytes())));
  }

  void work(RequestTable table, long nowNanos) {
    if (isUsed == table.isEmpty()) {
      isUsed = !table.isEmpty();
    }
    if (table.needsOwnExpiries(limits) && nowNanos - checkedNanos >= log.electionNanos()) {
      checkedNanos = nowNanos;
      if (signals.isIdle() && log.olderPeers().isEmpty()) {
        signals.send(new Signal(Signal.Kind.OWN_EXPIRIES, 0));
      }
    }
  }
}
