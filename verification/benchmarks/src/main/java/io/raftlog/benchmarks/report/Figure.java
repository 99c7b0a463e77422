package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Measurement;

/** A figure by which measurements are compared. */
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

  /** The value of a measurement. Without an acknowledged append, a latency is the whole time. */
  double of(Measurement m) {
    if (this == RATE) {
      return m.appendsPerSecond();
    }
    if (m.acknowledged() == 0) {
      return m.seconds() * 1e3;
    }
    return (this == P50 ? m.p50Micros() : m.p99Micros()) / 1e3;
  }

  /** How many times as fast a value is as a base. */
  double lead(double value, double base) {
    return this == RATE ? value / base : base / value;
  }
}
