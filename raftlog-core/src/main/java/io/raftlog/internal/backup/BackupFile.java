package io.raftlog.internal.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Writes a file under a temporary name, and renames it when it is durable. Owned by one thread. */
public final class BackupFile implements Closeable {
  private final Path file;
  private final Path directory;
  private final Path partial;
  private final FileChannel channel;

  public BackupFile(Path file) throws IOException {
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(
          file.toString(), null, "the file already exists; choose another name");
    }
    this.file = file;
    directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    partial = Files.createTempFile(directory, file.getFileName() + ".", ".partial");
    channel = FileChannel.open(partial, StandardOpenOption.WRITE);
  }

  /** Writes a whole file. */
  public interface Content<T> {
    T writeTo(OutputStream out) throws IOException;
  }

  /** Writes a file under a temporary name, and then makes it durable under its final name. */
  public static <T> T write(Path path, Content<T> content) throws IOException {
    try (BackupFile file = new BackupFile(path)) {
      T result = content.writeTo(file.stream());
      file.publish();
      return result;
    }
  }

  /** Returns the temporary path that the file has until it is published. */
  public Path partial() {
    return partial;
  }

  public OutputStream stream() {
    return Channels.newOutputStream(channel);
  }

  /** Makes the file durable under its final name. */
  public void publish() throws IOException {
    channel.force(true);
    channel.close();
    Files.move(partial, file);
    syncDirectory(directory);
  }

  /**
   * Makes the names in a directory durable. Windows cannot open a directory, and neither can a user
   * who may only write to it.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        && Files.isReadable(directory)) {
      try (FileChannel names = FileChannel.open(directory)) {
        names.force(true);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      Files.deleteIfExists(partial);
    }
  }
}
