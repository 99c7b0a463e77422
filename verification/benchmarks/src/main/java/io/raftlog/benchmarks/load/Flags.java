package io.raftlog.benchmarks.load;

import java.util.List;

/** The memory flags of a JVM that is measured. */
public enum Flags {
  DEFAULT,
  TUNED;

  public List<String> arguments() {
    return this == DEFAULT
        ? List.of()
        : List.of("-Xms2g", "-Xmx2g", "-XX:+AlwaysPreTouch", "-XX:MaxDirectMemorySize=2g");
  }
}
