package io.raftlog.rocksdb.internal.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Collects the payload of a record of the write-ahead log: the operations of one batch. Owned by
 * the writer thread, which fills, writes and clears it, and uses it again. A large value is not
 * copied: the record refers to it until it is cleared.
 *
 * <p>An operation, big-endian: kind u8, family u8, key length u16, value length u32, key, value.
 * For a deleted range, the value is the key at which the range ends, exclusive. For an entry, the
 * value is stored here only, and RocksDB gets its {@link EntryLocation}.
 */
public final class WalRecord {
  public static final byte PUT = 1;
  public static final byte DELETE = 2;
  public static final byte DELETE_RANGE = 3;
  public static final byte ENTRY = 4;

  /** How long an operation is without key and value, in bytes. */
  public static final int OPERATION_BYTES = 8;

  /**
   * The size, in bytes, at which a batch accepts no further task. At this size the sync already
   * costs little compared with writing the data, so a larger batch would only use more memory.
   */
  public static final long MAX_BATCH_BYTES = 16L << 20;

  /** The size, in bytes, from which the record refers to a value instead of copying it. */
  static final int LARGE_BYTES = 4 << 10;

  /**
   * The size, in bytes, of the buffers (chunks) into which operation headers, keys and small values
   * are copied.
   */
  private static final int CHUNK_BYTES = 256 << 10;

  /** How many chunks are kept for the next record: 4 MiB. */
  private static final int KEPT_CHUNKS = 16;

  private final List<ByteBuffer> chunks = new ArrayList<>();

  /**
   * The payload so far, in order: slices of the chunks, and large values. The current chunk's bytes
   * from {@code start} on are not included yet.
   */
  private final List<ByteBuffer> pieces = new ArrayList<>();

  private int current;

  /** The start of the current chunk's bytes that are not in {@code pieces} yet. */
  private int start;

  private int length;

  public WalRecord() {
    chunks.add(ByteBuffer.allocate(CHUNK_BYTES));
  }

  /** The payload's length, in bytes. */
  public int length() {
    return length;
  }

  /**
   * Adds an operation.
   *
   * @param key 1 to 1000 bytes, which are copied
   * @param value must not change until the record is cleared, if it has {@value #LARGE_BYTES} bytes
   *     or more
   * @return where the value begins in the payload
   */
  public int add(byte kind, byte family, ByteBuffer key, ByteBuffer value) {
    int head = OPERATION_BYTES + key.remaining();
    length = Math.addExact(length, Math.addExact(head, value.remaining()));
    boolean isLarge = value.remaining() >= LARGE_BYTES;
    ByteBuffer chunk = chunkWithSpace(isLarge ? head : head + value.remaining());
    chunk.put(kind).put(family).putShort((short) key.remaining()).putInt(value.remaining());
    copy(key, chunk);
    if (isLarge) {
      endPiece();
      pieces.add(value.slice());
    } else {
      copy(value, chunk);
    }
    return length - value.remaining();
  }

  private static void copy(ByteBuffer bytes, ByteBuffer chunk) {
    int at = chunk.position();
    chunk.put(at, bytes, bytes.position(), bytes.remaining()).position(at + bytes.remaining());
  }

  /**
   * Returns the current chunk, or advances to the next chunk if fewer than {@code bytes} bytes are
   * free.
   */
  private ByteBuffer chunkWithSpace(int bytes) {
    if (chunks.get(current).remaining() < bytes) {
      endPiece();
      start = 0;
      current++;
      if (current == chunks.size()) {
        chunks.add(ByteBuffer.allocate(CHUNK_BYTES));
      }
    }
    return chunks.get(current);
  }

  private void endPiece() {
    ByteBuffer chunk = chunks.get(current);
    if (chunk.position() > start) {
      pieces.add(chunk.slice(start, chunk.position() - start));
      start = chunk.position();
    }
  }

  /**
   * The payload's bytes, in order; the caller must not change them. Nothing may be added any more
   * until the record is cleared.
   */
  List<ByteBuffer> payload() {
    endPiece();
    return pieces;
  }

  /** Empties the record for the next use. */
  public void clear() {
    if (chunks.size() > KEPT_CHUNKS) {
      chunks.subList(KEPT_CHUNKS, chunks.size()).clear();
    }
    chunks.forEach(ByteBuffer::clear);
    pieces.clear();
    current = 0;
    start = 0;
    length = 0;
  }

  /**
   * Receives the operations of a payload. The buffers are slices of the payload, and valid only
   * during the call.
   */
  public interface Operations {
    /** A value is put. */
    void put(byte family, ByteBuffer key, ByteBuffer value) throws RocksDBException;

    /** An entry is put, whose bytes begin at {@code at} in the payload. */
    void entry(byte family, ByteBuffer key, ByteBuffer bytes, int at) throws RocksDBException;

    /** A key is deleted. */
    void delete(byte family, ByteBuffer key) throws RocksDBException;

    /** The keys in the range {@code from}, inclusive, to {@code to}, exclusive, are deleted. */
    void deleteRange(byte family, ByteBuffer from, ByteBuffer to) throws RocksDBException;
  }

  /** Returns the number of entries in an intact payload. */
  static int countEntries(ByteBuffer payload) {
    int entries = 0;
    for (int at = payload.position(); at < payload.limit(); ) {
      entries += payload.get(at) == ENTRY ? 1 : 0;
      at +=
          OPERATION_BYTES + Short.toUnsignedInt(payload.getShort(at + 2)) + payload.getInt(at + 4);
    }
    return entries;
  }

  /**
   * Decodes an intact payload, and calls {@code operations} for each of its operations, in order.
   */
  public static void decode(ByteBuffer payload, Operations operations) throws RocksDBException {
    for (int at = payload.position(); at < payload.limit(); ) {
      byte kind = payload.get(at);
      byte family = payload.get(at + 1);
      int keyLength = Short.toUnsignedInt(payload.getShort(at + 2));
      int valueLength = payload.getInt(at + 4);
      ByteBuffer key = payload.slice(at + OPERATION_BYTES, keyLength);
      ByteBuffer value = payload.slice(at + OPERATION_BYTES + keyLength, valueLength);
      switch (kind) {
        case PUT -> operations.put(family, key, value);
        case ENTRY ->
            operations.entry(
                family, key, value, at + OPERATION_BYTES + keyLength - payload.position());
        case DELETE -> operations.delete(family, key);
        case DELETE_RANGE -> operations.deleteRange(family, key, value);
        default -> throw new IllegalStateException("unknown operation " + kind);
      }
      at += OPERATION_BYTES + keyLength + valueLength;
    }
  }
}
