package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Small file operations that survive a power failure once they have returned. Stateless. */
public final class DurableFiles {
  private DurableFiles() {}

  /** Creates a directory and its missing parents, and syncs the parent of each new directory. */
  public static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (Files.isSymbolicLink(directory) && Files.notExists(directory)) {
        throw new FileSystemException(
            directory.toString(), null, "is a symbolic link to a directory that is not there");
      }
      if (!Files.isDirectory(directory)) {
        throw e;
      }
      // Another node has just created the directory. Sync the parent anyway, because that node may
      // not have done so yet.
    }
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  /** Writes bytes to a new file, or over an existing one, and syncs them. */
  public static void write(Path file, ByteBuffer bytes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
  }

  /**
   * Renames a file atomically, replacing the target, and syncs the target's directory. If the
   * source is in another directory, the caller must sync that directory.
   */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Path directory = to.toAbsolutePath().getParent();
    if (directory != null) {
      syncDirectory(directory);
    }
  }

  /**
   * Syncs a directory, so that the creation, renaming and deletion of its files survive a power
   * failure. Does nothing on Windows, where Java cannot open a directory.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (!isUnix(directory)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Whether a path's file system has inodes and directories that can be opened; not on Windows. */
  public static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /**
   * Whether a file or directory exists. Unlike {@link Files#exists}, this throws when the file
   * system cannot tell, instead of reporting the file as missing.
   */
  public static boolean exists(Path path) throws IOException {
    try {
      Files.readAttributes(path, BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Deletes a directory with everything in it; does nothing when the directory is missing. */
  public static void deleteRecursively(Path directory) throws IOException {
    if (!exists(directory)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(directory)) {
      paths = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.delete(path);
    }
  }
}
