package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.UnknownLevelException;
import io.raftlog.internal.support.Sha256;
import io.raftlog.spi.StorageWrite;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/** Reads the format of {@link BackupWriter}. Owned by one thread. */
final class BackupReader implements ExportReader {
  private static final String REMEDY = "; copy the file again, or use another export";

  private final BackupScan scan;
  private final MessageDigest digest = Sha256.newDigest();
  private final DataInputStream in;

  private BackupReader(String activity, String file, InputStream bytes) throws IOException {
    in =
        new DataInputStream(
            new DigestInputStream(
                new BufferedInputStream(bytes, BackupWriter.BUFFER_BYTES), digest));
    if (in.readLong() != BackupWriter.MAGIC) {
      throw new IOException(
          file
              + " is not an exported log; use a file written by `raftlog export`, or `raftlog restore` for a backup of a cluster. If it is a packed backup folder, unpack it first");
    }
    int version = in.readUnsignedByte();
    if (version != BackupWriter.VERSION) {
      throw new IOException(
          "%s has the unknown format version %s; use the version of raftlog that exported it"
              .formatted(file, version));
    }
    BackupHeader header =
        new BackupHeader(in.readUTF(), in.readLong(), in.readLong(), readBlock(in));
    scan = new BackupScan(activity, file, header);
  }

  /** Opens a backup or an export. Rejects a pipe, because every command reads its file twice. */
  static InputStream open(Path file) throws IOException {
    if (Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
      throw new FileSystemException(
          file.toString(), null, "this is a pipe or a device; save its content to a file first");
    }
    return Files.newInputStream(file);
  }

  static LogBackup read(String activity, Path file, Pass pass) throws IOException {
    try (InputStream bytes = open(file)) {
      return read(activity, file.toString(), bytes, pass);
    }
  }

  static LogBackup read(String activity, String file, InputStream bytes, Pass pass)
      throws IOException {
    try {
      return pass.run(new BackupReader(activity, file, bytes));
    } catch (EOFException e) {
      throw new IOException("%s is truncated%s".formatted(file, REMEDY), e);
    } catch (UnknownLevelException e) {
      throw new IOException("%s cannot be read: %s".formatted(file, e.getMessage()), e);
    } catch (MalformedEntryException | UTFDataFormatException e) {
      throw new IOException("%s is corrupted: %s%s".formatted(file, e.getMessage(), REMEDY), e);
    }
  }

  @Override
  public BackupScan scan() {
    return scan;
  }

  @Override
  public LogEntry readEntry() throws IOException {
    LogEntry entry = LogEntry.parse(readBlock(in));
    scan.add(entry);
    return entry;
  }

  private static ByteBuffer readBlock(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > StorageWrite.MAX_CHECKPOINT_BYTES) {
      throw new MalformedEntryException("invalid block length %s".formatted(length));
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return ByteBuffer.wrap(bytes);
  }

  /** Verifies the checksum, which follows the last entry, and returns the summary of the file. */
  @Override
  public LogBackup finish() throws IOException {
    byte[] computed = digest.digest();
    byte[] stored = new byte[computed.length];
    in.readFully(stored);
    if (!Arrays.equals(computed, stored) || in.read() >= 0) {
      throw new MalformedEntryException("the file does not end with its checksum");
    }
    return scan.summary(computed);
  }
}
