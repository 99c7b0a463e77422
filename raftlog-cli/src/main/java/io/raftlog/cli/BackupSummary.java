package io.raftlog.cli;

import io.raftlog.ClusterBackup;
import java.util.List;

/**
 * The parts of a {@link ClusterBackup} that the commands print.
 *
 * @param created the names of the logs that were created at runtime
 */
record BackupSummary(
    String cluster,
    List<StoredLogs.Summary> logs,
    List<String> created,
    List<String> omissions,
    String checksum) {

  static BackupSummary of(ClusterBackup backup) {
    return new BackupSummary(
        backup.clusterId(),
        backup.logs().stream().map(log -> StoredLogs.Summary.of(log.contents())).toList(),
        backup.logs().stream()
            .filter(ClusterBackup.Log::created)
            .map(log -> log.contents().logId())
            .toList(),
        backup.omissions(),
        backup.checksum());
  }

  void print(Terminal terminal) {
    terminal.data(this);
    terminal.table(
        "LOG FROM START COMMITTED END LAST-WRITE",
        logs.stream()
            .map(
                log ->
                    List.of(
                        log.log(),
                        created.contains(log.log()) ? "createLog" : "builder",
                        log.startOffset(),
                        log.committedOffset(),
                        log.endOffset(),
                        log.lastTimestamp() == 0 ? "-" : Values.time(log.lastTimestamp())))
            .toList());
    omissions.forEach(omission -> terminal.text("LEFT OUT: " + omission));
    terminal.text("Backup of cluster %s, checksum %s".formatted(cluster, checksum));
  }
}
