package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.RunningBackup;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells the other members that a long run is making progress, so that they do not copy the same
 * entries; see {@link Turn}. The marker is the empty file {@code running/MILLIS-MEMBER}. A run that
 * hangs stops renewing it, and a run that ends within half an interval writes none. Owned by the
 * run's thread.
 */
final class RunMarker implements Closeable {
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(" + BackupFolder.MEMBER + ")");

  private final Path directory;
  private final RunningBackup.Member member;
  private final long periodNanos;
  private long renewedNanos;
  private @Nullable Path file;

  RunMarker(BackupFolder folder, RunningBackup.Member member, Duration interval) {
    this.directory = directory(folder);
    this.member = member;
    this.periodNanos = interval.toNanos() / 2;
    this.renewedNanos = member.nowNanos();
  }

  private static Path directory(BackupFolder folder) {
    return FolderFiles.directory(folder.root(), "running");
  }

  /** Returns the time of the newest marker that another member has written, or 0. */
  static long newestMillis(BackupFolder folder, String except) throws IOException {
    return FolderFiles.list(directory(folder), NAME).stream()
        .filter(name -> !name.group(2).equals(except))
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }

  /** Deletes the markers that killed runs have left. A live run soon writes another. */
  static void deleteAll(BackupFolder folder) throws IOException {
    for (Matcher name : FolderFiles.list(directory(folder), NAME)) {
      Files.deleteIfExists(directory(folder).resolve(name.group()));
    }
  }

  /** Reports progress, and replaces the marker if half an interval has passed. */
  void renew() throws IOException {
    if (member.nowNanos() - renewedNanos < periodNanos) {
      return;
    }
    Path next = directory.resolve(member.nowMillis() + "-" + member.id());
    if (!next.equals(file)) {
      FolderFiles.createDirectory(directory);
      BackupFolder.touch(next);
      close();
      file = next;
    }
    renewedNanos = member.nowNanos();
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      Files.deleteIfExists(file);
    }
  }
}
