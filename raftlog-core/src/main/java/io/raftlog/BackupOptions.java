package io.raftlog;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Options of the {@linkplain RaftLogNode.Builder#backup(java.nio.file.Path) scheduled backup}.
 * Immutable; start from {@link #DEFAULT}. Give all members the same options. If their periods
 * differ, the folder keeps its files for the longest periods that any member has had in the last
 * seven days.
 */
public final class BackupOptions {
  /** Adds a restore point every 30 seconds, and keeps the points for 35 days. */
  public static final BackupOptions DEFAULT =
      new BackupOptions(Duration.ofSeconds(30), Duration.ofDays(35), Map.of());

  private final Duration interval;
  private final Duration keep;
  private final Map<String, Duration> keepRecords;

  private BackupOptions(Duration interval, Duration keep, Map<String, Duration> keepRecords) {
    this.interval = interval;
    this.keep = keep;
    this.keepRecords = keepRecords;
  }

  /**
   * Sets the time between two restore points. If all disks are lost, so are the records of up to
   * one interval and one run.
   *
   * @param value from 1 millisecond to 1 hour; 30 seconds by default
   * @return a copy with this setting
   */
  public BackupOptions withInterval(Duration value) {
    if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "the backup interval must be from 1 ms to 1 hour, but was " + value);
    }
    return new BackupOptions(value, keep, keepRecords);
  }

  /**
   * Sets how far back a restore can go. The folder is pruned once a day, so trimmed records and
   * deleted logs leave it up to three days after this period.
   *
   * @param value from 1 hour to 100 years; 35 days by default
   * @return a copy with this setting
   */
  public BackupOptions withKeep(Duration value) {
    return new BackupOptions(interval, checkPeriod(value), keepRecords);
  }

  /**
   * Keeps a log's records readable in the folder for longer than the restore points, even if the
   * log is trimmed or deleted.
   *
   * @param logId the log's name
   * @param value from 1 hour to 100 years, counted from the time when a record was copied
   * @return a copy with this setting
   */
  public BackupOptions withKeepRecords(String logId, Duration value) {
    Map<String, Duration> periods = new HashMap<>(keepRecords);
    periods.put(Names.logId(logId), checkPeriod(value));
    return new BackupOptions(interval, keep, Map.copyOf(periods));
  }

  private static Duration checkPeriod(Duration value) {
    if (value.compareTo(Duration.ofHours(1)) < 0 || value.toDays() > 36_525) {
      throw new IllegalArgumentException(
          "a backup must be kept for 1 hour to 100 years, but the period was " + value);
    }
    return value;
  }

  /** {@return the time between two restore points} */
  public Duration interval() {
    return interval;
  }

  /** {@return how long the folder keeps its restore points} */
  public Duration keep() {
    return keep;
  }

  /** {@return the longer periods for which the folder keeps records, by log name} */
  public Map<String, Duration> keepRecords() {
    return keepRecords;
  }
}
