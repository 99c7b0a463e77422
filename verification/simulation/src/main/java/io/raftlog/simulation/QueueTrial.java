package io.raftlog.simulation;

import io.raftlog.simulation.operations.Queues;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a new consumer group receives every record that is appended after {@code consume}.
 */
public final class QueueTrial extends SiteTrial {
  public QueueTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("queues", Queues::run, seed, seconds, trace);
  }
}
