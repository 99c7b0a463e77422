package io.raftlog;

import java.time.Instant;
import java.util.List;

/**
 * What {@link ClusterBackup#addTo} has added to a backup folder.
 *
 * @param point the name of the newest restore point. If no log has changed, this is the previous
 *     point, which is now valid until {@code time}
 * @param time the folder contains everything that was acknowledged before this time
 * @param logs the names of the logs in the point, sorted
 * @param addedRecords the number of offsets that the run copied
 * @param addedBytes the size of the files that the run wrote
 * @param omissions human-readable descriptions of the logs that the point lacks; usually empty
 * @param gaps the records that the cluster deleted before any run copied them; usually empty
 */
public record BackupRun(
    String point,
    Instant time,
    List<String> logs,
    long addedRecords,
    long addedBytes,
    List<String> omissions,
    List<Gap> gaps) {

  /**
   * Records that the folder lacks.
   *
   * @param logId the log's name
   * @param fromOffset the first missing offset
   * @param toOffset the offset after the last missing record
   */
  public record Gap(String logId, long fromOffset, long toOffset) {}

  /** Copies the lists. */
  public BackupRun {
    logs = List.copyOf(logs);
    omissions = List.copyOf(omissions);
    gaps = List.copyOf(gaps);
  }
}
