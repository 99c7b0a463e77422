package io.raftlog.harness;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Prints messages, with a line of progress below them. On a terminal the progress line is updated
 * in place; elsewhere it is printed once a second. Thread-safe.
 */
public final class Console {
  private static final Duration TERMINAL_INTERVAL = Duration.ofMillis(100);
  private static final Duration PLAIN_INTERVAL = Duration.ofSeconds(1);
  private static final String ERASE_LINE = "\r\u001b[K";

  private final PrintStream out;
  private final boolean terminal;
  private final long beganNanos = System.nanoTime();
  private final ReentrantLock lock = new ReentrantLock();

  public Console(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  /** Returns a console for standard output. */
  @SuppressWarnings("SystemConsoleNull") // the root POM sets jdk.console for JDK 22 to 24
  public static Console standard() {
    return new Console(System.out, System.console() != null);
  }

  /** Returns the time since this console was created. */
  public double seconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  /** Prints a line that begins with {@link #seconds}. */
  public void say(String format, Object... arguments) {
    String line = stamped(String.format(Locale.ROOT, format, arguments));
    lock.lock();
    try {
      out.println(terminal ? ERASE_LINE + line : line);
    } finally {
      lock.unlock();
    }
  }

  /** Prints text as it is. */
  public void print(String line) {
    lock.lock();
    try {
      out.println(line);
    } finally {
      lock.unlock();
    }
  }

  /** A long-running step of an end-to-end test. */
  public interface Step<T> {
    T run() throws InterruptedException;
  }

  /** Shows progress while a step runs, and returns the step's result. */
  public <T> T during(Supplier<String> progress, Step<T> step) throws InterruptedException {
    Progress shown = new Progress(this, progress, terminal ? TERMINAL_INTERVAL : PLAIN_INTERVAL);
    try {
      return step.run();
    } finally {
      shown.stop();
    }
  }

  public void update(String progress) {
    String line = stamped(progress);
    lock.lock();
    try {
      if (terminal) {
        out.print(ERASE_LINE + line);
        out.flush();
      } else {
        out.println(line);
      }
    } finally {
      lock.unlock();
    }
  }

  public void erase() {
    if (terminal) {
      lock.lock();
      try {
        out.print(ERASE_LINE);
        out.flush();
      } finally {
        lock.unlock();
      }
    }
  }

  private String stamped(String line) {
    return String.format(Locale.ROOT, "%7.2f s  %s", seconds(), line);
  }
}
