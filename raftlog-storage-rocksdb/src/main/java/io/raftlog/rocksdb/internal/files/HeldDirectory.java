package io.raftlog.rocksdb.internal.files;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the data directory open, so that its files are still reached if its path later points to
 * another directory. This prevents the following sequence:
 *
 * <ol>
 *   <li>The directory is deleted under a running node.
 *   <li>Another process creates it again, and starts a node there.
 *   <li>RocksDB's background threads in the first process write and delete files by name, and these
 *       are now the second node's files.
 * </ol>
 *
 * <p>On Linux {@link #path} leads through an open descriptor ({@code /proc/self/fd}, see proc(5)).
 * Such a path never reaches another directory, and cannot be used to create files once the
 * directory is deleted. Java does not expose a descriptor's number. So {@link #open} creates a
 * subdirectory, opens it and deletes it. Among all descriptors of the process, it identifies the
 * subdirectory's descriptor by the subdirectory's inode, which no other open file can have. The
 * parent of the subdirectory is the data directory.
 *
 * <p>A path through a descriptor is also plain ASCII. This avoids a limitation of RocksDB's Java
 * binding, which cannot open a path with characters beyond U+FFFF, because JNI encodes them in
 * modified UTF-8.
 *
 * <p>On other systems, and in a process that may not read its descriptors, {@link #path} returns
 * the directory's ordinary path. Immutable.
 */
public final class HeldDirectory implements AutoCloseable {
  private static final String DESCRIPTORS = "/proc/self/fd";
  private static final Pattern HELD = Pattern.compile(DESCRIPTORS + "/\\d+/\\.\\.");
  private static final String SUBDIRECTORY = "held";
  private static final Logger LOG = LoggerFactory.getLogger(HeldDirectory.class);

  private final Path path;
  private final @Nullable FileChannel subdirectory;

  private HeldDirectory(Path path, @Nullable FileChannel subdirectory) {
    this.path = path;
    this.subdirectory = subdirectory;
  }

  /** Opens a directory. The caller must hold the directory's {@link DirectoryLock}. */
  public static HeldDirectory open(Path directory) throws IOException {
    if (DurableFiles.isUnix(directory) && Files.isReadable(Path.of(DESCRIPTORS))) {
      Path made = directory.resolve(SUBDIRECTORY);
      Files.deleteIfExists(made);
      Files.createDirectory(made);
      FileChannel channel = FileChannel.open(made, StandardOpenOption.READ);
      try {
        Object key = Files.readAttributes(made, BasicFileAttributes.class).fileKey();
        Files.delete(made);
        List<Path> found = descriptorsOf(key);
        Path path = found.isEmpty() ? directory : found.get(0).resolve("..");
        if (found.size() == 1 && Files.isSameFile(path, directory)) {
          return new HeldDirectory(path, channel);
        }
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
      channel.close();
    }
    LOG.debug("{} is reached by its path, not by a descriptor", directory);
    checkName(directory);
    return new HeldDirectory(directory, null);
  }

  private static void checkName(Path directory) {
    if (directory.toString().chars().anyMatch(c -> Character.isSurrogate((char) c))) {
      throw new NodeStartException(
          Reason.DIRECTORY_UNUSABLE,
          "RocksDB cannot open data directory "
              + directory
              + " on this system, because its path has a character beyond U+FFFF; use another path",
          null);
    }
  }

  private static List<Path> descriptorsOf(@Nullable Object key) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of(DESCRIPTORS))) {
      for (Path descriptor : descriptors) {
        if (key != null && key.equals(keyOf(descriptor))) {
          found.add(descriptor);
        }
      }
    }
    return found;
  }

  /**
   * Returns the file key (the inode) of the file that a descriptor refers to, or null if the
   * descriptor has been closed in the meantime.
   */
  private static @Nullable Object keyOf(Path descriptor) {
    try {
      return Files.readAttributes(descriptor, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      return null;
    }
  }

  /** The path by which the directory's files are reached. */
  public Path path() {
    return path;
  }

  /** Whether a message has a path that leads through a descriptor. */
  static boolean isIn(String message) {
    return HELD.matcher(message).find();
  }

  /**
   * Replaces each {@code /proc/self/fd} path in a message with the directory path that the operator
   * configured. The storage calls this through {@link UserPaths}.
   */
  public static String readable(@Nullable String message, Path directory) {
    return HELD.matcher(String.valueOf(message))
        .replaceAll(Matcher.quoteReplacement(directory.toString()));
  }

  @Override
  public void close() throws IOException {
    if (subdirectory != null) {
      subdirectory.close();
    }
  }
}
