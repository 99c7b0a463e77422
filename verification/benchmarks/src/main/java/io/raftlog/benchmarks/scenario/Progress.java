package io.raftlog.benchmarks.scenario;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Prints the progress of a load to standard error every minute, and ends the load before the disk
 * is full. Used by one thread.
 */
public final class Progress {
  /** The prefix of the lines that the parent process relays to its own output. */
  public static final String MARK = "progress: ";

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final double BYTES_PER_GIBIBYTE = 1L << 30;

  private final String what;
  private final Duration duration;
  private final FileStore disk;
  private final long leastFreeBytes;
  private final long startNanos = System.nanoTime();
  private long saidNanos = startNanos;
  private long saidAcknowledged;

  /**
   * Starts to measure the time.
   *
   * @param what the name of the load
   * @param duration the planned duration
   * @param directory a directory on the disk that the load fills
   * @param leastFreeBytes the smallest free space with which the load may continue
   * @param acknowledged the number of appends acknowledged before the start
   */
  Progress(String what, Duration duration, Path directory, long leastFreeBytes, long acknowledged)
      throws IOException {
    this.what = what;
    this.duration = duration;
    this.disk = Files.getFileStore(directory);
    this.leastFreeBytes = leastFreeBytes;
    this.saidAcknowledged = acknowledged;
  }

  /**
   * Checks the free space, and prints the progress if a minute has passed. Should be called about
   * once a second.
   *
   * @param acknowledged the number of appends acknowledged so far
   * @return whether there is enough free space to continue
   */
  boolean mayGoOn(long acknowledged) {
    long now = System.nanoTime();
    long free = freeBytes();
    boolean enough = free >= leastFreeBytes;
    if (!enough || now - saidNanos >= MINUTE.toNanos()) {
      System.err.printf(
          Locale.ROOT,
          MARK + "%s, %d s of %d: %,.0f appends/s, %.1f GiB free%s%n",
          what,
          TimeUnit.NANOSECONDS.toSeconds(now - startNanos),
          duration.toSeconds(),
          FigureMap.perSecond(acknowledged - saidAcknowledged, now - saidNanos),
          free / BYTES_PER_GIBIBYTE,
          enough ? "" : ", which is too little to go on");
      saidNanos = now;
      saidAcknowledged = acknowledged;
    }
    return enough;
  }

  private long freeBytes() {
    try {
      return disk.getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
