package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** Where an export goes: a file or a stream. */
public interface BackupTarget {
  /** Writes the export. The name is for log lines. */
  interface Content {
    LogBackup writeTo(String name, OutputStream out) throws IOException;
  }

  LogBackup write(Content content) throws IOException;

  static BackupTarget of(Path path) {
    return content -> {
      try (BackupFile file = new BackupFile(path)) {
        LogBackup backup = content.writeTo(path.toString(), file.stream());
        file.publish();
        return backup;
      }
    };
  }

  static BackupTarget of(OutputStream out) {
    return content -> content.writeTo("(stream)", out);
  }
}
