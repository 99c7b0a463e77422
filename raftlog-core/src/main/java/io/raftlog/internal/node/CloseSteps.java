package io.raftlog.internal.node;

/**
 * Runs every step of a shutdown, even if an earlier step throws. Any step can throw, because it may
 * call the application's logging backend or run out of memory.
 */
final class CloseSteps {
  private CloseSteps() {}

  /** Runs the steps in order, then throws the first failure with the later failures suppressed. */
  static void runAll(Runnable... steps) {
    for (int i = 0; i < steps.length; i++) {
      try {
        steps[i].run();
      } catch (Throwable first) {
        for (int later = i + 1; later < steps.length; later++) {
          runAfter(first, steps[later]);
        }
        throw first;
      }
    }
  }

  private static void runAfter(Throwable first, Runnable step) {
    try {
      step.run();
    } catch (Throwable e) {
      if (!e.equals(first)) {
        first.addSuppressed(e);
      }
    }
  }
}
