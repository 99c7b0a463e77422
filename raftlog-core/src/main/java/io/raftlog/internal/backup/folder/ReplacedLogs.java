package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.BackupTarget;
import io.raftlog.internal.backup.FolderMemory;
import io.raftlog.internal.backup.LogReplacement;
import io.raftlog.spi.NodeStorage;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Saves the logs that a restore replaces, as ordinary exports named {@code
 * replaced/SEQUENCE+LOG-MEMBER-MILLIS.backup}. A file expires with the point of that sequence
 * number, which was the newest when the file was saved. A member of another cluster must not change
 * the folder, so it saves its log in the working directory.
 *
 * @param newest the log in the folder's newest point, or null if that point lacks the log
 */
public record ReplacedLogs(BackupFolder folder, Point.@Nullable Log newest)
    implements LogReplacement.Archive {
  /** The files of earlier releases have no sequence number. */
  private static final Pattern NAME =
      Pattern.compile("(?:(\\d{12})\\+)?[A-Za-z0-9._-]+-(\\d{1,18})\\.backup");

  @Override
  public long endOffset(String formation) {
    return newest != null && newest.formation().equals(formation) ? newest.endOffset() : 0;
  }

  @Override
  public Path save(NodeStorage member, String formation, String name, BackupTarget.Content export)
      throws IOException {
    Set<String> formations = new HashSet<>(new FolderMemory(member).formations());
    formations.add(formation);
    Point own = folder.newest().filter(point -> Ownership.hasAnyOf(point, formations)).orElse(null);
    if (own == null) {
      Path file = Path.of(name).toAbsolutePath();
      BackupTarget.of(file).write(export);
      return file;
    }
    FolderFiles.createDirectory(folder.replaced());
    Path file =
        folder
            .replaced()
            .resolve(String.format(Locale.ROOT, "%012d+%s", own.file().sequence(), name));
    try (SeekableByteChannel channel =
        Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      export.writeTo(file.toString(), Channels.newOutputStream(channel));
      if (channel instanceof FileChannel local) {
        local.force(true);
      }
    }
    return file;
  }

  /** Deletes the files that were saved before the oldest remaining point was written. */
  static void deleteBefore(BackupFolder folder, Point.File oldest) throws IOException {
    for (Matcher name : BackupFolder.listShared(folder.replaced(), NAME)) {
      if (name.group(1) != null
          ? Long.parseLong(name.group(1)) < oldest.sequence()
          : Long.parseLong(name.group(2)) < oldest.millis()) {
        Files.deleteIfExists(folder.replaced().resolve(name.group()));
      }
    }
  }
}
