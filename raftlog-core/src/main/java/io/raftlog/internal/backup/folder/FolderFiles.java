package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.BackupFile;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.support.Sha256;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates, lists and reads the files of a backup folder. A file consists of "RAFTLOGF", a u8
 * version, its contents, and the SHA-256 of all preceding bytes.
 */
public final class FolderFiles {
  private static final long MAGIC = 0x524146544C4F4746L;
  private static final int VERSION = 1;
  private static final int CHECKSUM_BYTES = 32;
  private static final int BUFFER_BYTES = 64 << 10;

  /** Thrown if a file is corrupted or incomplete, as opposed to unreachable. */
  public static final class CorruptException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptException(String message) {
      super(message);
    }
  }

  private FolderFiles() {}

  /** Resolves a subdirectory. Object stores recognize a directory by its trailing slash. */
  static Path directory(Path parent, String name) {
    return parent.resolve(name + "/");
  }

  /** Creates a directory that only its owner can enter, unless it exists. */
  static void createDirectory(Path path) throws IOException {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectories(path);
    } else if (!Files.isDirectory(path)) {
      Path parent = parent(path);
      createDirectory(parent);
      Files.createDirectories(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      BackupFile.syncDirectory(parent);
    }
  }

  /** Creates a directory for the owner of another directory, even if this process runs as root. */
  static void createDirectory(Path path, Path ownedLike) throws IOException {
    boolean isNew = !Files.isDirectory(path);
    createDirectory(path);
    if (isNew
        && path.getFileSystem().supportedFileAttributeViews().contains("posix")
        && !Files.getOwner(path).equals(Files.getOwner(ownedLike))) {
      Files.setOwner(path, Files.getOwner(ownedLike));
    }
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.toAbsolutePath().getParent());
  }

  /**
   * Returns the matching names in a directory, sorted. A missing directory counts as empty, and so
   * does a file, such as the {@code ._NAME} that macOS leaves beside a directory.
   */
  static List<Matcher> list(Path directory, Pattern pattern) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      files.forEach(file -> names.add(String.valueOf(file.getFileName()).replace("/", "")));
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of();
    }
    return names.stream().sorted().map(pattern::matcher).filter(Matcher::matches).toList();
  }

  /** Writes a durable file, and returns its size. Deletes the file if the write fails. */
  static long write(Path file, Fields.Output contents) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (SeekableByteChannel channel =
        Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      DataOutputStream out =
          new DataOutputStream(
              new DigestOutputStream(
                  new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES),
                  digest));
      out.writeLong(MAGIC);
      out.writeByte(VERSION);
      contents.write(out);
      out.write(digest.digest());
      out.flush();
      if (channel instanceof FileChannel local) {
        local.force(true);
        // Without this, a power cut could keep a merge's deletions, and lose the merged part.
        BackupFile.syncDirectory(parent(file));
      }
      return out.size();
    } catch (IOException | RuntimeException e) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  /**
   * Reads a whole file, and checks its SHA-256.
   *
   * @throws CorruptException when the checksum does not match
   */
  public static void verify(Path file) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    byte[] buffer = new byte[BUFFER_BYTES];
    int kept = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int count; (count = in.read(buffer, kept, buffer.length - kept)) >= 0; ) {
        int hashed = Math.max(0, kept + count - CHECKSUM_BYTES);
        digest.update(buffer, 0, hashed);
        kept += count - hashed;
        System.arraycopy(buffer, hashed, buffer, 0, kept);
      }
    }
    if (!Arrays.equals(digest.digest(), Arrays.copyOf(buffer, kept))) {
      throw new CorruptException(
          "%s is corrupted or incomplete: its checksum does not match".formatted(file));
    }
  }

  /** Verifies a file, and then opens it at the start of its contents. */
  static DataInputStream open(Path file) throws IOException {
    verify(file);
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    try {
      if (in.readLong() != MAGIC || in.readUnsignedByte() != VERSION) {
        throw new IOException(
            "%s has an unknown format; use the version of raftlog that wrote it".formatted(file));
      }
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }
}
