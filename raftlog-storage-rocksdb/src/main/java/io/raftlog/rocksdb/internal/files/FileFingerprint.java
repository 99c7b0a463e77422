package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * Distinguishes a file from its copies by inode number and creation time. The file system assigns
 * both to a new file, keeps them when the file is renamed, and does not let a program choose them.
 *
 * <p>The device number would tell file systems apart, but is left out, because it may change from
 * boot to boot.
 *
 * @param inode the inode number, or 0 when there is none
 * @param birthMillis when the file was created, in milliseconds since 1970, or 0 when that is
 *     unknown
 */
public record FileFingerprint(long inode, long birthMillis) {
  /** A sentinel modification time that cannot be the creation time of any raftlog file. */
  private static final FileTime LONG_AGO = FileTime.fromMillis(1000);

  /**
   * Prepares a file for {@link #of} by setting its modification time to a sentinel. Where the
   * creation time is unknown, Java returns the modification time instead. The sentinel makes that
   * case detectable, because the two times are then equal only if the creation time is unknown.
   */
  public static void prepare(Path file) throws IOException {
    Files.setLastModifiedTime(file, LONG_AGO);
  }

  /**
   * Opens a file for writing and closes it, so that its fingerprint no longer changes. This is
   * needed on an overlay file system, as used by containers, where a file of a lower layer becomes
   * a new file when it is first opened for writing. A data directory that comes from a container
   * image is thus detected as a copy, which is right, because every container of that image has the
   * same directory.
   */
  public static void settle(Path file) throws IOException {
    FileChannel.open(file, StandardOpenOption.WRITE).close();
  }

  public static FileFingerprint of(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    boolean hasInodes = DurableFiles.isUnix(file);
    boolean hasBirths = !attributes.creationTime().equals(attributes.lastModifiedTime());
    return new FileFingerprint(
        hasInodes ? (Long) Files.getAttribute(file, "unix:ino") : 0,
        hasBirths ? attributes.creationTime().toMillis() : 0);
  }

  /**
   * Returns the fingerprint to store for a file that is about to be renamed. On Windows the result
   * is the unknown fingerprint, which matches every file, because a rename can change the creation
   * time there: the file inherits the time of any file that had the new name up to 15 seconds
   * earlier ("tunneling").
   */
  public static FileFingerprint beforeRename(Path file) throws IOException {
    return DurableFiles.isUnix(file) ? of(file) : new FileFingerprint(0, 0);
  }

  /** Whether both fingerprints may belong to the same file. Unknown values are not compared. */
  public boolean matches(FileFingerprint other) {
    return matches(inode, other.inode) && matches(birthMillis, other.birthMillis);
  }

  private static boolean matches(long mine, long others) {
    return mine == 0 || others == 0 || mine == others;
  }
}
