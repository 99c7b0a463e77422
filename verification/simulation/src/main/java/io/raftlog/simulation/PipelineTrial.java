package io.raftlog.simulation;

import io.raftlog.simulation.operations.PipelineScenario;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Runs consumer groups whose handlers write to other logs without waiting. */
public final class PipelineTrial extends SiteTrial {
  public PipelineTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("pipelines", PipelineScenario::run, seed, seconds, trace);
  }
}
