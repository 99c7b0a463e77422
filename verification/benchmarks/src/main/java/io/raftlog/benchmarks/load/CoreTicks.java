package io.raftlog.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The clock ticks of all cores since a Linux machine started.
 *
 * @param idle the ticks in which a core was idle, or waited for the disk
 * @param total all ticks
 */
public record CoreTicks(long idle, long total) {
  /** Reads the current ticks. */
  public static CoreTicks now() throws IOException {
    // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
    long[] ticks =
        Stream.of(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +"))
            .skip(1)
            .limit(8)
            .mapToLong(Long::parseLong)
            .toArray();
    return new CoreTicks(ticks[3] + ticks[4], LongStream.of(ticks).sum());
  }

  /** Returns the share of the cores that was idle since an earlier reading, from 0 to 1. */
  public double idleShareSince(CoreTicks earlier) {
    return (double) (idle - earlier.idle) / Math.max(1, total - earlier.total);
  }
}
