package io.raftlog.simulation;

import io.raftlog.simulation.operations.Operations;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Tests the cluster agent, the catalog and the scheduler. An application creates, fills and deletes
 * logs while nodes and links fail. Meanwhile an operator changes the membership, reconfigures nodes
 * and replaces disks.
 */
public final class OperationsTrial extends SiteTrial {
  public OperationsTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("operations", Operations::run, seed, seconds, trace);
  }
}
