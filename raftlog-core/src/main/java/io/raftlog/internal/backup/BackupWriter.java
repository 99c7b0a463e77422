package io.raftlog.internal.backup;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;

/**
 * Writes a file under a temporary name, and renames it when it is durable. Owned by one thread.
 *
 * <p>Format version 1, big-endian: "RAFTLOGB", u8 version, u16 length and log id, u64 commit index,
 * u64 last index, u32 length and checkpoint, then u32 length and bytes of each entry after the
 * checkpoint's base, and the SHA-256 of all that.
 */
final class BackupWriter implements Closeable {
  static final long MAGIC = 0x524146544C4F4742L;
  static final int VERSION = 1;
  static final int BUFFER_BYTES = 64 << 10;

  private final Path file;
  private final Path directory;
  private final Path partial;
  private final FileChannel channel;
  private final MessageDigest digest = newDigest();
  private final DataOutputStream out;
  private final WritableByteChannel blocks;

  BackupWriter(Path file) throws IOException {
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(
          file.toString(), null, "an export replaces no file; choose another name");
    }
    this.file = file;
    directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    partial = Files.createTempFile(directory, file.getFileName() + ".", ".partial");
    channel = FileChannel.open(partial, StandardOpenOption.WRITE);
    out =
        new DataOutputStream(
            new DigestOutputStream(
                new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES), digest));
    blocks = Channels.newChannel(out);
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK must have SHA-256", e);
    }
  }

  void writeHeader(BackupHeader header) throws IOException {
    out.writeLong(MAGIC);
    out.writeByte(VERSION);
    out.writeUTF(header.logId());
    out.writeLong(header.commitIndex());
    out.writeLong(header.lastIndex());
    writeBlock(header.checkpoint());
  }

  void writeBlock(ByteBuffer bytes) throws IOException {
    out.writeInt(bytes.remaining());
    blocks.write(bytes.duplicate());
  }

  byte[] writeChecksum() throws IOException {
    byte[] checksum = digest.digest();
    out.write(checksum);
    return checksum;
  }

  /** Makes the file durable under its final name. */
  void publish() throws IOException {
    out.flush();
    channel.force(true);
    channel.close();
    Files.move(partial, file);
    // Windows cannot open a directory.
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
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
