package io.raftlog.simulation;

import io.raftlog.simulation.operations.EventStore;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Compares the reads by key and conditional appends of members and clients with the log. */
public final class EventsTrial extends SiteTrial {
  public EventsTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("events", EventStore::run, seed, seconds, trace);
  }
}
