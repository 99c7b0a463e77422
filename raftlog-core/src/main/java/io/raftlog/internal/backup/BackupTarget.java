package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Where an export goes: a file or a stream. */
public interface BackupTarget {
  /** Writes the export to a stream. The name identifies the target in log messages. */
  interface Content {
    LogBackup writeTo(String name, OutputStream out) throws IOException;
  }

  LogBackup write(Content content) throws IOException;

  static BackupTarget of(Path path) {
    return of(path, partial -> {});
  }

  /**
   * A file target. {@code onPartial} receives the temporary name that the file has until it is
   * complete.
   */
  static BackupTarget of(Path path, Consumer<Path> onPartial) {
    return content -> {
      try (BackupFile file = new BackupFile(path)) {
        onPartial.accept(file.partial());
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
