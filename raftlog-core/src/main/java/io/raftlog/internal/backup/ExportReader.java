package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;

/** Reads an export's entries in order, from a file or from a backup folder. Owned by one thread. */
interface ExportReader {
  /** An operation that reads all of an export's entries, and then its checksum. */
  interface Pass {
    LogBackup run(ExportReader reader) throws IOException;
  }

  /** An export that can be read repeatedly. {@code activity} names the pass in log lines. */
  interface Source {
    LogBackup read(String activity, Pass pass) throws IOException;
  }

  BackupScan scan();

  LogEntry readEntry() throws IOException;

  /** Returns the summary of the export, after its last entry. */
  LogBackup finish() throws IOException;
}
