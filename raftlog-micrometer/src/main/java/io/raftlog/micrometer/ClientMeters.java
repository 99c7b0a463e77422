package io.raftlog.micrometer;

import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.ClientStatus;
import io.raftlog.internal.shared.NodeInternals;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/** The gauges for each principal's connections to a member. Thread-safe. */
final class ClientMeters {
  /**
   * The minimum time between refreshes. Each log triggers a refresh every second, but these gauges
   * belong to the node, so they need not be refreshed once per log.
   */
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ReentrantLock lock = new ReentrantLock();
  private final KeyedGauges<String> connections;
  private long refreshedNanos = System.nanoTime() - REFRESH_NANOS;
  private boolean isRemoved;

  ClientMeters(MeterGroup meters) {
    connections =
        KeyedGauges.byTag(
            meters, "raftlog.client.connections", "Connected clients of a principal", "principal");
  }

  void refresh(RaftLogNode member) {
    lock.lock();
    try {
      if (!isRemoved && System.nanoTime() - refreshedNanos >= REFRESH_NANOS) {
        refreshedNanos = System.nanoTime();
        connections.show(
            NodeInternals.of(member).clients().stream()
                .collect(Collectors.groupingBy(ClientStatus::principal, Collectors.counting())));
      }
    } finally {
      lock.unlock();
    }
  }

  void remove() {
    lock.lock();
    try {
      isRemoved = true;
      connections.show(Map.of());
    } finally {
      lock.unlock();
    }
  }
}
