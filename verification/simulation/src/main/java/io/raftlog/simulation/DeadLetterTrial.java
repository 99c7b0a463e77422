package io.raftlog.simulation;

import io.raftlog.simulation.operations.DeadLetterLog;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Checks that a pending dead letter is either retained or reported as lost. */
public final class DeadLetterTrial extends SiteTrial {
  public DeadLetterTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("deadLetters", DeadLetterLog::run, seed, seconds, trace);
  }
}
