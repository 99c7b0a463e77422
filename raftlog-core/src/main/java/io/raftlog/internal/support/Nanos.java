package io.raftlog.internal.support;

/**
 * Compares {@code System.nanoTime}-style timestamps correctly even if the clock overflows between
 * them.
 */
public final class Nanos {
  private Nanos() {}

  public static long earlier(long left, long right) {
    return left - right < 0 ? left : right;
  }

  public static long later(long left, long right) {
    return left - right > 0 ? left : right;
  }
}
