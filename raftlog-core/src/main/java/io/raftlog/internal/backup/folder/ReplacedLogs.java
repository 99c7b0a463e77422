package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.BackupTarget;
import io.raftlog.internal.backup.LogReplacement;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Saves the logs that a restore replaces, as ordinary exports in the directory {@code replaced}.
 * Pruning never deletes them.
 *
 * @param newest the log in the folder's newest point, or null if that point lacks the log
 */
public record ReplacedLogs(BackupFolder folder, Point.@Nullable Log newest)
    implements LogReplacement.Archive {
  @Override
  public long endOffset(String formation) {
    return newest != null && newest.formation().equals(formation) ? newest.endOffset() : 0;
  }

  @Override
  public Path save(String name, BackupTarget.Content export) throws IOException {
    Path directory = FolderFiles.directory(folder.root(), "replaced");
    FolderFiles.createDirectory(directory);
    Path file = directory.resolve(name);
    try (SeekableByteChannel channel =
        Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      export.writeTo(file.toString(), Channels.newOutputStream(channel));
      if (channel instanceof FileChannel local) {
        local.force(true);
      }
    }
    return file;
  }
}
