package io.raftlog.simulation.operations;

import io.raftlog.Events;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.simulation.cluster.SimulatedProcess;

/** A process that uses the public API, either as a member or as a client. */
interface Instance extends SimulatedProcess {
  NodeId id();

  RaftLog log(String logId);

  Events events(String logId);

  void trace(String what, String detail);
}
