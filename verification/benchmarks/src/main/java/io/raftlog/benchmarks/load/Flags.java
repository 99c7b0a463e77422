package io.raftlog.benchmarks.load;

import java.util.List;

/** The memory and compiler flags of a JVM that is measured. */
public enum Flags {
  DEFAULT,
  TUNED;

  /**
   * Gives a JVM the JIT compiler threads that it would have on eight cores. On two cores, its one
   * optimizing thread competes with all the threads of the load, which prolongs the warm-up.
   */
  public static final String COMPILERS = "-XX:CICompilerCount=4";

  public List<String> arguments() {
    return this == DEFAULT
        ? List.of()
        : List.of(
            "-Xms2g", "-Xmx2g", "-XX:+AlwaysPreTouch", "-XX:MaxDirectMemorySize=2g", COMPILERS);
  }
}
