package io.raftlog.rocksdb.internal.index;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Encodes the keys and values in RocksDB, version {@value #VERSION}. Stateless.
 *
 * <p>All numbers are big-endian and unsigned, so that the order of the keys is the order of the
 * numbers. Each log has a number, from 1; number 0 is the node itself.
 *
 * <pre>{@code
 * column family  key                                          value
 * entries        log number u32, index u64                    the entry's location: EntryLocation
 * offsets        log number u32, first offset u64             index u64, record count u32
 * default        0 u32, VERSION u8                            layout version u32
 * default        0 u32, INCARNATION u8                        the node's incarnation, 16 bytes
 * default        0 u32, OPENED u8                             how often the node was opened, u64
 * default        0 u32, APPLIED u8                            last applied record of the WAL, u64
 * default        0 u32, LOG u8, log id (ASCII, 1 to 64)       log number u32
 * default        0 u32, LOG u8                                highest number of a deleted log, u32
 * default        log number u32, HARD_STATE u8                the hard state's bytes
 * default        log number u32, CHECKPOINT u8                the checkpoint's bytes
 * default        log number u32, FIRST_INDEX u8               index u64; absent until the first trim
 * default        log number u32, TERM_START u8, index u64     term u64
 * default        log number u32, RUN_STARTS u8                indexes u64; absent until the first move
 * }</pre>
 *
 * <p>Only entries with records are in {@code offsets}. A log's last index is taken from its last
 * key in {@code entries}. If the log has no such key, the last index is the first index minus one.
 * A trim does not move a TERM_START key, so the key for the first entry's term may have an index
 * below the first index. File numbers normally never decrease from one entry to the next.
 * RUN_STARTS lists the indexes at which they may decrease, because the preceding entries were moved
 * to a newer file.
 */
public final class Layout {
  /** The version of this layout. */
  public static final int VERSION = 2;

  /**
   * The layout version of a database in which entries may have been moved between files. It adds
   * the RUN_STARTS keys.
   */
  public static final int VERSION_WITH_RUNS = 3;

  /**
   * The column families. A family's position in this list, from 0, is its code in the records of
   * the write-ahead log. The first is RocksDB's default family.
   */
  static final List<String> FAMILIES = List.of("default", "entries", "offsets");

  /** The log number in keys that belong to the node rather than to a log. */
  public static final int NODE = 0;

  /** How long the keys of {@code entries} and {@code offsets} are, in bytes. */
  public static final int KEY_BYTES = 12;

  /** How long the values of {@code offsets} are, in bytes. */
  public static final int EXTENT_BYTES = 12;

  public static final byte KIND_VERSION = 1;
  public static final byte KIND_INCARNATION = 2;
  public static final byte KIND_OPENED = 3;
  static final byte KIND_APPLIED = 4;
  public static final byte KIND_LOG = 5;
  public static final byte KIND_HARD_STATE = 6;
  public static final byte KIND_CHECKPOINT = 7;
  public static final byte KIND_FIRST_INDEX = 8;
  public static final byte KIND_TERM_START = 9;
  public static final byte KIND_RUN_STARTS = 10;

  private static final int KIND_KEY_BYTES = 5;

  private Layout() {}

  /**
   * Encodes a key of the column family {@code entries}, where {@code number} is an entry's index,
   * or of {@code offsets}, where it is an entry's first offset.
   */
  public static byte[] key(int logNumber, long number) {
    return ByteBuffer.allocate(KEY_BYTES).putInt(logNumber).putLong(number).array();
  }

  public static int logNumberOf(byte[] key) {
    return logNumberOf(ByteBuffer.wrap(key));
  }

  public static int logNumberOf(ByteBuffer key) {
    return key.getInt(0);
  }

  /** The index or first offset of a key of {@code entries} or {@code offsets}. */
  public static long numberOf(byte[] key) {
    return numberOf(ByteBuffer.wrap(key));
  }

  public static long numberOf(ByteBuffer key) {
    return key.getLong(4);
  }

  public static byte[] metadataKey(int logNumber, byte kind) {
    return ByteBuffer.allocate(KIND_KEY_BYTES).putInt(logNumber).put(kind).array();
  }

  public static byte[] logKey(String logId) {
    byte[] id = logId.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(KIND_KEY_BYTES + id.length)
        .putInt(NODE)
        .put(KIND_LOG)
        .put(id)
        .array();
  }

  public static String logIdOf(byte[] key) {
    return new String(key, KIND_KEY_BYTES, key.length - KIND_KEY_BYTES, StandardCharsets.US_ASCII);
  }

  public static byte[] termStartKey(int logNumber, long index) {
    return ByteBuffer.allocate(KIND_KEY_BYTES + 8)
        .putInt(logNumber)
        .put(KIND_TERM_START)
        .putLong(index)
        .array();
  }

  public static long indexOfTermStart(byte[] key) {
    return ByteBuffer.wrap(key).getLong(KIND_KEY_BYTES);
  }

  /** Whether a metadata key belongs to this log and kind. */
  public static boolean isOf(byte[] key, int logNumber, byte kind) {
    return key.length >= KIND_KEY_BYTES && logNumberOf(key) == logNumber && key[4] == kind;
  }

  public static byte[] indexes(NavigableSet<Long> indexes) {
    ByteBuffer value = ByteBuffer.allocate(8 * indexes.size());
    indexes.forEach(value::putLong);
    return value.array();
  }

  public static NavigableSet<Long> indexes(byte[] value) {
    NavigableSet<Long> indexes = new TreeSet<>();
    for (ByteBuffer bytes = ByteBuffer.wrap(value); bytes.hasRemaining(); ) {
      indexes.add(bytes.getLong());
    }
    return indexes;
  }

  public static byte[] u32(int value) {
    return ByteBuffer.allocate(4).putInt(value).array();
  }

  public static byte[] u64(long value) {
    return ByteBuffer.allocate(8).putLong(value).array();
  }

  public static int u32(byte[] value) {
    return ByteBuffer.wrap(value).getInt();
  }

  public static long u64(byte[] value) {
    return ByteBuffer.wrap(value).getLong();
  }
}
