package io.raftlog.harness;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reports the progress of a child process to its parent: prints a line with a name and a number
 * each time the number has changed. {@link ChildProcess} reads the lines. Any thread may add
 * numbers; one thread prints.
 */
public final class Board {
  private static final long INTERVAL_MILLIS = 20;

  private final Map<String, LongSupplier> numbers = new ConcurrentHashMap<>();

  /** Adds a number, which is printed from now on. */
  public void show(String name, LongSupplier number) {
    numbers.put(name, number);
  }

  /** Prints changed numbers until the process ends. */
  public void print(PrintStream out) throws InterruptedException {
    Map<String, Long> printed = new HashMap<>();
    while (true) {
      numbers.forEach(
          (name, number) -> {
            long value = number.getAsLong();
            Long before = printed.put(name, value);
            if (before == null || before != value) {
              out.println(name + " " + value);
            }
          });
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    }
  }
}
