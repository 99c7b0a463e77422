package io.raftlog.simulation.cluster;

import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the events of a run. It always hashes them, so that two runs can be compared, and can
 * also print a line for each.
 */
public final class Trace {
  private final @Nullable PrintStream out;
  private long hash = 0xcbf29ce484222325L;
  private long lines;

  public Trace(@Nullable PrintStream out) {
    this.out = out;
  }

  /**
   * Adds an event.
   *
   * @param what the kind of the event; a constant
   * @param where the node or the link
   * @param number distinguishes this event from others of its kind
   * @param detail text that is printed, and not hashed
   */
  public void add(long timeNanos, String what, String where, long number, Supplier<String> detail) {
    lines++;
    hash = hash * 0x100000001b3L + timeNanos;
    hash = hash * 0x100000001b3L + what.hashCode();
    hash = hash * 0x100000001b3L + where.hashCode();
    hash = SeededRandom.mix(hash + number);
    if (out != null) {
      out.printf(
          Locale.ROOT, "%12.6f %-10s %-12s %s%n", timeNanos / 1e9, where, what, detail.get());
    }
  }

  /** The hash of all events so far. Equal runs have equal hashes. */
  public long hash() {
    return hash;
  }

  /** The number of events so far. */
  long lines() {
    return lines;
  }
}
