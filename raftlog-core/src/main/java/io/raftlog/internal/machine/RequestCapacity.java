package io.raftlog.internal.machine;

import io.raftlog.StateOptions;
import org.jspecify.annotations.Nullable;

/**
 * Manages the capacity of the request-id table. It sets the limits that this node's requests carry,
 * and switches the table from in-order to individual expiry when in-order expiry keeps ids too
 * long. Owned by the state machine's thread, except for {@link #limits}.
 */
final class RequestCapacity {
  private final MachineLog log;
  private final SignalSender signals;
  private final StateOptions options;

  /** The node's shared budget; null if the options set explicit limits. */
  private final @Nullable RequestHeap heap;

  /** The table's size as last reported to the shared budget. */
  private volatile int requests;

  private volatile long bytes;
  private long checkedNanos;

  RequestCapacity(MachineLog log, SignalSender signals, StateOptions options, RequestHeap shared) {
    this.log = log;
    this.signals = signals;
    this.options = options;
    this.checkedNanos = log.ports.nowNanos() - log.electionNanos();
    boolean isDefault =
        options.maxRequests() == StateOptions.DEFAULT.maxRequests()
            && options.maxRequestBytes() == StateOptions.DEFAULT.maxRequestBytes();
    this.heap = isDefault && log.config.isOfUser() ? shared : null;
    count(1, 0, 0);
  }

  StateOptions limits() {
    return heap == null ? options : heap.limit(options, requests, bytes);
  }

  void work(RequestTable table, long nowNanos) {
    if (table.size() != requests || table.bytes() != bytes) {
      count(0, table.size(), table.bytes());
    }
    if (table.isHeldBack() && nowNanos - checkedNanos >= log.electionNanos()) {
      // Switch only once the table is half full, because earlier versions cannot follow the switch.
      StateOptions limits = limits();
      boolean isTight =
          requests >= limits.maxRequests() / 2 || bytes >= limits.maxRequestBytes() / 2;
      if (isTight && signals.isIdle() && log.olderPeers().isEmpty()) {
        checkedNanos = nowNanos;
        signals.send(new Signal(Signal.Kind.OWN_EXPIRIES, 0));
      }
    }
  }

  /** Releases this state machine's share of the budget. To be called once. */
  void close() {
    count(-1, 0, 0);
  }

  private void count(int moreMachines, int nextRequests, long nextBytes) {
    if (heap != null) {
      heap.add(moreMachines, RequestHeap.heapBytes(nextRequests - requests, nextBytes - bytes));
    }
    requests = nextRequests;
    bytes = nextBytes;
  }
}
