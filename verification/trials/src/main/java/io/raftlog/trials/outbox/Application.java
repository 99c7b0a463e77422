package io.raftlog.trials.outbox;

import io.raftlog.harness.TrialException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Simulates the application that fills the outbox: adds lines to a file at a steady rate. Owned by
 * one thread.
 */
final class Application implements AutoCloseable {
  /**
   * The longest time for writing all lines. A short input takes less, because {@link
   * #LEAST_LINES_PER_SECOND} applies.
   */
  private static final Duration LONGEST = Duration.ofSeconds(20);

  private static final double LEAST_LINES_PER_SECOND = 500;

  /** After a pause, at most the lines that are due in this time are written at once. */
  private static final long MOST_NANOS_AT_ONCE = Duration.ofMillis(100).toNanos();

  private final Input input;
  private final OutputStream outbox;
  private final double linesPerNano;
  private long lastNanos = System.nanoTime();
  private double due;
  private int allowed;
  private int written;

  /** Creates the outbox file, or empties it. */
  Application(Path file, Input input) {
    this.input = input;
    double perSecond =
        Math.max(LEAST_LINES_PER_SECOND, input.count() / (double) LONGEST.toSeconds());
    this.linesPerNano = perSecond / Duration.ofSeconds(1).toNanos();
    try {
      this.outbox = new BufferedOutputStream(Files.newOutputStream(file));
    } catch (IOException e) {
      throw new TrialException(file + " cannot be written: " + e, e);
    }
  }

  /** Sets how many lines may be written in total. */
  void allow(int lines) {
    allowed = Math.min(lines, input.count());
  }

  int written() {
    return written;
  }

  /** Writes the lines that are due. */
  void tick() {
    long nowNanos = System.nanoTime();
    due += Math.min(nowNanos - lastNanos, MOST_NANOS_AT_ONCE) * linesPerNano;
    lastNanos = nowNanos;
    try {
      while (due >= 1 && written < allowed) {
        outbox.write(input.line(written));
        outbox.write('\n');
        written++;
        due--;
      }
      outbox.flush();
    } catch (IOException e) {
      throw new TrialException("the outbox cannot be written: " + e, e);
    }
    due = Math.min(due, 1);
  }

  @Override
  public void close() {
    try {
      outbox.close();
    } catch (IOException e) {
      throw new TrialException("the outbox cannot be closed: " + e, e);
    }
  }
}
