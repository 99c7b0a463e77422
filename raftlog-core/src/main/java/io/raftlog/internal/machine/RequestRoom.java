package io.raftlog.internal.machine;

import io.raftlog.StateOptions;
import org.jspecify.annotations.Nullable;

/**
 * Keeps room for this node's request ids: sets the limits that its requests carry, and ends the
 * expiry in order when that holds ids back. Owned by the machine's thread, but for {@link #limits}.
 */
final class RequestRoom {
  private final MachineLog log;
  private final SignalSender signals;
  private final StateOptions options;

  /** Null if the options have limits of their own. */
  private final @Nullable RequestHeap heap;

  /** The table's contents, as the heap counts them. */
  private volatile int requests;

  private volatile long bytes;
  private long checkedNanos;

  RequestRoom(MachineLog log, SignalSender signals, StateOptions options, RequestHeap shared) {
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
      // Not before half of the room is taken: an earlier version cannot follow the change.
      StateOptions limits = limits();
      boolean isTight =
          requests >= limits.maxRequests() / 2 || bytes >= limits.maxRequestBytes() / 2;
      if (isTight && signals.isIdle() && log.olderPeers().isEmpty()) {
        checkedNanos = nowNanos;
        signals.send(new Signal(Signal.Kind.OWN_EXPIRIES, 0));
      }
    }
  }

  /** Gives the machine's share back. To be called once. */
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
