package io.raftlog.rocksdb.internal.wal;

import io.raftlog.rocksdb.internal.index.Layout;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The location of an entry's bytes in the write-ahead log, which has the only copy of them. Stored
 * in RocksDB as the value of a key of {@code entries}, see {@link Layout}.
 *
 * <p>An entry's own checksums prove that it is intact, whereas the checksum in its location proves
 * that it is the entry that was written there. Entries are opaque to the storage, so without this
 * checksum the storage could not identify a corrupt file, and a move would copy the corruption.
 *
 * @param file the file's number
 * @param position the position of the first byte in the file
 * @param length the number of bytes
 * @param crc the CRC32C of the bytes
 */
public record EntryLocation(long file, long position, int length, int crc) {
  /** The length of the encoded location, in bytes. */
  public static final int BYTES = 20;

  /** The location of an entry whose bytes begin at a position in a file. */
  public static EntryLocation of(long file, long position, ByteBuffer bytes) {
    return new EntryLocation(file, position, bytes.remaining(), crcOf(bytes));
  }

  static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  /** Writes file u64, position u32, length u32, CRC32C u32; big-endian. */
  public void encode(ByteBuffer target) {
    target.putLong(file).putInt((int) position).putInt(length).putInt(crc);
  }

  public static EntryLocation decode(byte[] value) {
    return decode(ByteBuffer.wrap(value));
  }

  public static EntryLocation decode(ByteBuffer bytes) {
    return new EntryLocation(
        bytes.getLong(), Integer.toUnsignedLong(bytes.getInt()), bytes.getInt(), bytes.getInt());
  }
}
