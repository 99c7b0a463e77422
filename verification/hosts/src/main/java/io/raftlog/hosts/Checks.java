package io.raftlog.hosts;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Assertions without a test library, which would add to the class path under test. */
final class Checks {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Checks() {}

  static void check(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }

  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      check(System.nanoTime() - start < TIMEOUT.toNanos(), "timed out waiting for " + what);
      Thread.sleep(50);
    }
  }
}
