package io.raftlog.documents;

import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;

/** Starts a single-node, in-memory cluster for tests that only need a log. */
final class MemoryNode {
  private MemoryNode() {}

  static RaftLogNode start() {
    LogOptions quick = // a single node waits for no peer, so the timeouts can be short
        LogOptions.builder()
            .heartbeatInterval(Duration.ofMillis(10))
            .electionTimeout(Duration.ofMillis(50))
            .build();
    return RaftLogNode.builder("n1")
        .cluster("test")
        .member("n1", "in-memory")
        .transport(new MemoryNetwork().transport())
        .storage(new MemoryStorage())
        .log("orders", quick)
        .start();
  }
}
