package io.raftlog.rocksdb.internal.index;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks a file in the format of RocksDB's manifest. Owned by the thread that opens the
 * storage.
 *
 * <p>The format: blocks of 32 KiB with physical records. Each of these has a masked CRC32C u32 of
 * type and payload, a payload length u16, a type u8 and the payload, all little-endian. No physical
 * record crosses a block; a block's last bytes, if too few for a header, are padding. A logical
 * record is one FULL physical record (1), or a FIRST (2), any number of MIDDLE (3) and a LAST one
 * (4).
 */
public final class RecordFile implements AutoCloseable {
  static final int BLOCK_BYTES = 32 << 10;
  public static final int HEADER_BYTES = 7;

  private static final int FULL = 1;
  private static final int LAST = 4;

  private static final int CRC_MASK_DELTA = 0xa282ead8;

  /**
   * The first defect of a file.
   *
   * @param what the defect, in words
   * @param position where the defective record begins, in bytes
   * @param isCutOff whether the file ends within the record, after a crash or by a corrupt length
   */
  record Flaw(String what, long position, boolean isCutOff) {
    @Override
    public String toString() {
      return what + " at byte " + position;
    }
  }

  private final FileChannel channel;
  private final long fileBytes;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  public RecordFile(Path file) throws IOException {
    // Read the size before opening the channel, so that a failure here does not leak the channel.
    this.fileBytes = Files.size(file);
    this.channel = FileChannel.open(file, StandardOpenOption.READ);
  }

  /** The block that was loaded last. */
  public ByteBuffer block() {
    return block;
  }

  /** Loads the block that begins at a position in the file. */
  public void load(long start) throws IOException {
    block.clear();
    while (block.hasRemaining()) {
      if (channel.read(block, start + block.position()) < 0) {
        break;
      }
    }
    block.flip();
  }

  public int length(int position) {
    return Short.toUnsignedInt(block.getShort(position + 4));
  }

  int type(int position) {
    return block.get(position + 6);
  }

  /**
   * Reads from the beginning to the end, or to the first flaw.
   *
   * @return the first flaw, or null when there is none
   */
  @Nullable Flaw scan() throws IOException {
    for (long start = 0; start < fileBytes; start += BLOCK_BYTES) {
      load(start);
      int position = 0;
      while (block.limit() - position >= HEADER_BYTES) {
        Flaw flaw = flawAt(start, position);
        if (flaw != null) {
          return flaw;
        }
        position += HEADER_BYTES + length(position);
      }
      if (position < block.limit() && block.limit() < BLOCK_BYTES) {
        return new Flaw("a record header is cut off", start + position, true);
      }
    }
    return null;
  }

  private @Nullable Flaw flawAt(long start, int position) {
    if (position + HEADER_BYTES + length(position) > block.limit()) {
      return block.limit() < BLOCK_BYTES
          ? new Flaw("a record is cut off", start + position, true)
          : new Flaw("a record reaches beyond its block", start + position, false);
    }
    if (!isIntact(position)) {
      return new Flaw("a record's checksum is wrong", start + position, false);
    }
    if (!isKnown(type(position))) {
      String what = "a record has the unknown type " + type(position);
      return new Flaw(what, start + position, false);
    }
    return null;
  }

  /** Whether the format has this type of record. */
  static boolean isKnown(int type) {
    return type >= FULL && type <= LAST;
  }

  /** Whether there is an intact record at a position in the block. */
  boolean isIntact(int position) {
    if (position + HEADER_BYTES + length(position) > block.limit()) {
      return false;
    }
    int masked = block.getInt(position) - CRC_MASK_DELTA;
    crc.reset();
    crc.update(block.array(), position + 6, 1 + length(position));
    return Integer.rotateRight(masked, 17) == (int) crc.getValue();
  }

  /** Whether a position in the file is in the last block. */
  boolean isInLastBlock(long position) {
    return position - position % BLOCK_BYTES + BLOCK_BYTES >= fileBytes;
  }

  /** Whether a complete record header of zeros is at a position in the file. */
  boolean hasZeroHeader(long position) throws IOException {
    load(position - position % BLOCK_BYTES);
    int header = (int) (position % BLOCK_BYTES);
    if (header + HEADER_BYTES > block.limit()) {
      return false;
    }
    for (int i = header; i < header + HEADER_BYTES; i++) {
      if (block.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether the file has only zeros from a position on. */
  boolean isZeroFrom(long position) throws IOException {
    for (long start = position - position % BLOCK_BYTES; start < fileBytes; start += BLOCK_BYTES) {
      load(start);
      for (int i = (int) Math.max(0, position - start); i < block.limit(); i++) {
        if (block.get(i) != 0) {
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
