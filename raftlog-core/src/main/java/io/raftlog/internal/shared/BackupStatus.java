package io.raftlog.internal.shared;

import io.raftlog.BackupOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of the scheduled backup, as one member last saw it. Reading the state does not access
 * the folder, so it never blocks.
 *
 * @param folder the folder that the member's builder names
 * @param options the options that the member's builder sets, with the longest periods that the
 *     members have recently announced
 * @param newestPoint the time before which the folder lacks no acknowledged record, whichever
 *     member wrote the point. It also advances while the cluster is idle. Empty until this member
 *     has seen a point of its cluster
 * @param age the age of the newest point, by the monotonic clock. Without a point, the time since
 *     this member started. It keeps growing while the folder hangs
 * @param failure why this member's last attempt to read, extend or prune the folder failed, or why
 *     the newest point cannot be restored; empty after a later success
 */
public record BackupStatus(
    Path folder,
    BackupOptions options,
    Optional<Instant> newestPoint,
    Duration age,
    Optional<String> failure) {
  /** The age, in intervals, at which a point is stale. Another member has taken over by then. */
  public static final int STALE_INTERVALS = 5;

  /**
   * Whether the folder has a recent point, which has its files, and the last attempt to use the
   * folder did not fail.
   */
  public boolean isHealthy() {
    return failure.isEmpty()
        && newestPoint.isPresent()
        && age.compareTo(options.interval().multipliedBy(STALE_INTERVALS)) < 0;
  }
}
