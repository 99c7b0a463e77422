package io.raftlog.simulation.operations;

import io.raftlog.Events;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.simulation.cluster.SimulatedProcess;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A process that uses the public API, either as a member or as a client. */
interface Instance extends SimulatedProcess {
  NodeId id();

  Optional<NodeLog> findLog(String logId);

  default RaftLog log(String logId) {
    return findLog(logId).orElseThrow();
  }

  Events events(String logId);

  Callbacks callbacks();

  /** Sends the heartbeat of this instance's consumers. */
  void report(NodeId to, ByteBuffer report);

  void trace(String what, String detail);
}
