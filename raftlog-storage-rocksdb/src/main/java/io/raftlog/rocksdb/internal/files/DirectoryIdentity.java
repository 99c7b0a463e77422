package io.raftlog.rocksdb.internal.files;

import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.wal.DurableMark;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Identifies the owner of a data directory: cluster, node and incarnation. Stored in the file
 * {@code identity}.
 *
 * <p>The file, big-endian: magic u64, format version u32, incarnation 2 × u64, inode u64 and
 * creation time u64 of this file, the same for the file {@code durable}, length u16 and bytes
 * (UTF-8) of the cluster id, the same for the node id, CRC32C u32 of all before it. Only magic,
 * version and the CRC at the end stay the same in all future versions.
 *
 * @param clusterId the cluster's id
 * @param nodeId the node's id
 * @param incarnation a random id, made when the directory was formatted
 * @param witness the fingerprint of the identity file, which distinguishes the original from a copy
 * @param markWitness the fingerprint of the {@link DurableMark}'s file. A restore from a backup may
 *     skip the identity file, which never changes, but has to replace the mark's file
 */
public record DirectoryIdentity(
    String clusterId,
    String nodeId,
    UUID incarnation,
    FileFingerprint witness,
    FileFingerprint markWitness) {
  /**
   * The version of the directory's format. Keys and values in RocksDB are versioned separately, by
   * {@link Layout#VERSION}.
   */
  static final int FORMAT_VERSION = 1;

  /** The longest identity file, in bytes. A longer file was not written by raftlog. */
  public static final int MAX_BYTES = 256 << 10;

  private static final long MAGIC = 0x5241_4654_4C4F_4731L; // "RAFTLOG1"
  private static final int MIN_BYTES = 8 + 4;
  private static final int FIXED_BYTES = MIN_BYTES + 16 + 16 + 16 + 2 + 2 + 4;

  /** Thrown when the bytes are not an identity file that this version can read. */
  public static final class UnreadableException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean newer;

    UnreadableException(String message, boolean newer) {
      super(message);
      this.newer = newer;
    }

    /** Whether a newer version of raftlog wrote the bytes; otherwise they are corrupted. */
    public boolean newer() {
      return newer;
    }
  }

  public ByteBuffer encode() {
    byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
    byte[] node = nodeId.getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + cluster.length + node.length);
    bytes.putLong(MAGIC).putInt(FORMAT_VERSION);
    bytes.putLong(incarnation.getMostSignificantBits());
    bytes.putLong(incarnation.getLeastSignificantBits());
    bytes.putLong(witness.inode()).putLong(witness.birthMillis());
    bytes.putLong(markWitness.inode()).putLong(markWitness.birthMillis());
    bytes.putShort((short) cluster.length).put(cluster);
    bytes.putShort((short) node.length).put(node);
    bytes.putInt(crcOf(bytes.array(), bytes.position()));
    return bytes.flip();
  }

  public static DirectoryIdentity decode(byte[] file) throws UnreadableException {
    if (file.length < MIN_BYTES) {
      throw new UnreadableException("it has only " + file.length + " bytes", false);
    }
    ByteBuffer bytes = ByteBuffer.wrap(file);
    if (bytes.getLong() != MAGIC) {
      throw new UnreadableException("it does not have the header of an identity file", false);
    }
    int version = bytes.getInt();
    if (file.length < FIXED_BYTES && version == FORMAT_VERSION) {
      throw new UnreadableException("it has only " + file.length + " bytes", false);
    }
    boolean crcMatches = crcOf(file, file.length - 4) == bytes.getInt(file.length - 4);
    if (version > FORMAT_VERSION && crcMatches) {
      throw new UnreadableException(
          "its format version is " + version + ", this raftlog reads up to " + FORMAT_VERSION,
          true);
    }
    if (!crcMatches || version != FORMAT_VERSION) {
      throw new UnreadableException("its checksum does not match", false);
    }
    UUID incarnation = new UUID(bytes.getLong(), bytes.getLong());
    FileFingerprint witness = new FileFingerprint(bytes.getLong(), bytes.getLong());
    FileFingerprint markWitness = new FileFingerprint(bytes.getLong(), bytes.getLong());
    DirectoryIdentity identity =
        new DirectoryIdentity(text(bytes), text(bytes), incarnation, witness, markWitness);
    if (bytes.remaining() != 4) {
      throw new UnreadableException("its lengths do not add up", false);
    }
    return identity;
  }

  private static String text(ByteBuffer bytes) throws UnreadableException {
    int length = Short.toUnsignedInt(bytes.getShort());
    if (length > bytes.remaining() - 4) {
      throw new UnreadableException("a length of " + length + " is beyond its end", false);
    }
    byte[] text = new byte[length];
    bytes.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static int crcOf(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
