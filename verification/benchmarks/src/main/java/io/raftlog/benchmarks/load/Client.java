package io.raftlog.benchmarks.load;

/** How the load of a measurement appends, and in which JVM. */
public record Client(Load load, Flags flags) {
  /** What an application does without tuning. */
  public static final Client NATURAL = new Client(Load.PERMIT, Flags.DEFAULT);

  public String title() {
    return load.title() + ", " + flags.title();
  }
}
