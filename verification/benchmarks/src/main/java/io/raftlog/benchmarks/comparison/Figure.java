package io.raftlog.benchmarks.comparison;

/** What the report derives from each turn. */
public enum Figure {
  RATE("records/s"),
  MEDIAN("median ms"),
  P99("p99 ms"),
  CPU("CPU µs per record");

  private final String unit;

  Figure(String unit) {
    this.unit = unit;
  }

  /** The name in the report. */
  public String unit() {
    return unit;
  }

  /** Returns this figure of a turn. */
  public double of(Turn turn) {
    return switch (this) {
      case RATE -> turn.records() / turn.seconds();
      case MEDIAN -> turn.medianMillis();
      case P99 -> turn.p99Millis();
      case CPU -> 1e6 * (turn.cpuSeconds() - turn.compilerSeconds()) / turn.records();
    };
  }

  /** Whether raftlog is better if its figure divided by a rival's figure is {@code ratio}. */
  public boolean favorsRaftlog(double ratio) {
    return this == RATE ? ratio > 1 : ratio < 1;
  }

  boolean isLatency() {
    return this == MEDIAN || this == P99;
  }
}
