package io.raftlog.simulation.operations;

import io.raftlog.RaftLog;
import io.raftlog.internal.node.Node;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.LogEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lets the workloads and checks look into a node's logs. A node that is starting shows none. */
final class ProcessLogs {
  private final Supplier<Optional<Node>> node;
  private final DelayedStorage storage;
  private final Map<Replica, RaftLog> apis = new HashMap<>();

  ProcessLogs(Supplier<Optional<Node>> node, DelayedStorage storage) {
    this.node = node;
    this.storage = storage;
  }

  /** The replicas of all logs, the catalog's included, sorted by name. */
  Stream<Replica> replicas() {
    return node.get().stream().flatMap(started -> started.localLogs().replicas()).toList().stream();
  }

  /** Like {@link #replicas}, followed by the logs that only other members declare. */
  Stream<Replica> withUndeclared() {
    return Stream.concat(
        replicas(),
        node.get().stream().flatMap(started -> started.localLogs().undeclaredReplicas()));
  }

  Optional<Replica> replica(String logId) {
    return node.get().flatMap(started -> started.localLogs().replica(logId));
  }

  /** The public API of a replica. Once returned, it stays available after the log's deletion. */
  RaftLog api(Replica replica) {
    return apis.computeIfAbsent(
        replica,
        open -> node.get().orElseThrow().localLogs().log(open.config().logId()).orElseThrow());
  }

  /** See {@link DelayedStorage#entries}. */
  List<LogEntry> entries(String logId) {
    return storage.entries(replica(logId).orElseThrow().config().storageId());
  }
}
