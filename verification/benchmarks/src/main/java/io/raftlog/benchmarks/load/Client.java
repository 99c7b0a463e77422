package io.raftlog.benchmarks.load;

/**
 * The client side of a measurement: how it keeps appends in flight, and which JVM flags it uses.
 */
public record Client(Load load, Flags flags) {
  /** The configuration of a typical application without tuning. */
  public static final Client NATURAL = new Client(Load.PERMIT, Flags.DEFAULT);

  public String title() {
    return load.title() + ", " + flags.title();
  }
}
