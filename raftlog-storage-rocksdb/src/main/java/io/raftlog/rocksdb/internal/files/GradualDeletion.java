package io.raftlog.rocksdb.internal.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes a large file without stalling the disk. On a file system that discards freed blocks,
 * deleting 64 MiB at once can delay all syncs by 60 ms.
 */
public final class GradualDeletion {
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** A file that needs fewer steps than this is deleted in one operation. */
  private static final int MIN_STEPS = 8;

  private GradualDeletion() {}

  /**
   * Unlinks the file first, so that a crash cannot leave a truncated file. Then frees its blocks in
   * steps, with a pause for other I/O after each. A reader that has the file open sees it
   * truncated.
   */
  public static void delete(Path file, long stepBytes) throws IOException {
    if (!hasSingleHardLink(file) || Files.size(file) < MIN_STEPS * stepBytes) {
      Files.deleteIfExists(file);
      return;
    }
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      Files.delete(file);
      for (long length = open.length() - stepBytes; length > 0; length -= stepBytes) {
        long start = System.nanoTime();
        open.setLength(length);
        LockSupport.parkNanos(Math.min(System.nanoTime() - start, MAX_PAUSE_NANOS));
      }
    } catch (FileNotFoundException e) {
      // The file cannot be opened, perhaps because no file descriptor is available. Deleting it in
      // one step needs no descriptor.
      Files.deleteIfExists(file);
    }
  }

  /**
   * Whether the file is known to have no other hard link. A file with another link, as in a backup,
   * must not be truncated, because the backup would lose its content.
   */
  private static boolean hasSingleHardLink(Path file) throws IOException {
    return DurableFiles.isUnix(file)
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }
}
