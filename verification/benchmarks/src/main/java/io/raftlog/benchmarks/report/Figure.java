package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Measurement;

/** A metric by which measurements are compared. */
enum Figure {
  RATE("appends/s"),
  P50("p50 ms"),
  P99("p99 ms");

  private final String title;

  Figure(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /**
   * Extracts this metric from a measurement. If no append was acknowledged, the latency is the
   * duration of the whole measurement.
   */
  double of(Measurement m) {
    if (this == RATE) {
      return m.appendsPerSecond();
    }
    if (m.acknowledged() == 0) {
      return m.seconds() * 1e3;
    }
    return (this == P50 ? m.p50Micros() : m.p99Micros()) / 1e3;
  }

  /**
   * Returns the speedup of {@code value} over {@code base}. A result above 1 means faster, for both
   * rates and latencies.
   */
  double lead(double value, double base) {
    return this == RATE ? value / base : base / value;
  }
}
