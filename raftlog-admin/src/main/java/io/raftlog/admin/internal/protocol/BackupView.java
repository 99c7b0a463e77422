package io.raftlog.admin.internal.protocol;

import io.raftlog.BackupRun;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.FolderLocations;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a {@link BackupStatus}.
 *
 * @param folder the backup folder, as a path or URI on the member's host
 * @param healthy see {@link BackupStatus#isHealthy}
 * @param newestPointMillis the time of the newest restore point; null until the member has seen one
 * @param ageMillis the age of that point. Without a point, the time since the member started
 * @param failure why the member's last use of the folder failed; null after a success
 * @param keepMillis how long the folder keeps its restore points: the longest period that the
 *     members have recently announced
 * @param keepRecordsMillis the longer periods for which the folder keeps records, by log name
 */
public record BackupView(
    String folder,
    boolean healthy,
    @Nullable Long newestPointMillis,
    long ageMillis,
    @Nullable String failure,
    long keepMillis,
    Map<String, Long> keepRecordsMillis) {
  /**
   * The JSON form of a {@link BackupRun}.
   *
   * @param folder the folder that the member has written to
   */
  public record Run(
      String node,
      String folder,
      String point,
      long timeMillis,
      long addedRecords,
      long addedBytes,
      List<String> omissions,
      List<BackupRun.Gap> gaps) {}

  public static BackupView of(BackupStatus status) {
    Map<String, Long> periods = new TreeMap<>();
    status.options().keepRecords().forEach((log, period) -> periods.put(log, period.toMillis()));
    return new BackupView(
        FolderLocations.format(status.folder()),
        status.isHealthy(),
        status.newestPoint().map(Instant::toEpochMilli).orElse(null),
        status.age().toMillis(),
        status.failure().orElse(null),
        status.options().keep().toMillis(),
        periods);
  }
}
