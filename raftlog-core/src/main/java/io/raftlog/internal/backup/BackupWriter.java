package io.raftlog.internal.backup;

import io.raftlog.internal.support.Sha256;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/**
 * Writes the bytes of an exported log. Owned by one thread.
 *
 * <p>Format version 1, big-endian: "RAFTLOGB", u8 version, u16 length and log id, u64 commit index,
 * u64 last index, u32 length and checkpoint, then u32 length and bytes of each retained entry, and
 * the SHA-256 of all preceding bytes.
 */
final class BackupWriter {
  static final long MAGIC = 0x524146544C4F4742L;
  static final int VERSION = 1;
  static final int BUFFER_BYTES = 64 << 10;

  private final MessageDigest digest = Sha256.newDigest();
  private final DataOutputStream out;
  private final WritableByteChannel blocks;

  BackupWriter(OutputStream target) {
    out =
        new DataOutputStream(
            new DigestOutputStream(new BufferedOutputStream(target, BUFFER_BYTES), digest));
    blocks = Channels.newChannel(out);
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
    out.flush();
    return checksum;
  }
}
