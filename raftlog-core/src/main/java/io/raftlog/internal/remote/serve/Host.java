package io.raftlog.internal.remote.serve;

import io.raftlog.Commands;
import io.raftlog.NodeId;
import io.raftlog.internal.client.ReplicaBackend;
import io.raftlog.internal.client.consume.Consumers;
import io.raftlog.internal.support.threads.NodeTimer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What an endpoint needs of its node. Any thread. */
public interface Host {
  /** One of the node's logs. */
  record Log(ReplicaBackend backend, Commands commands) {}

  NodeId id();

  String clusterId();

  /** Whether the node still belongs to its cluster, and follows its logs. */
  boolean isMember();

  Set<String> logIds();

  Optional<Log> log(String logId);

  /** Completes when the node has opened all logs that were created until now. */
  CompletableFuture<?> catchUp();

  Consumers consumers();

  NodeTimer timer();
}
