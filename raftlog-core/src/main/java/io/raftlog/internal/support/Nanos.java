package io.raftlog.internal.support;

/** Compares readings of a monotonic clock, which may overflow between two of them. */
public final class Nanos {
  private Nanos() {}

  public static long earlier(long left, long right) {
    return left - right < 0 ? left : right;
  }
}
