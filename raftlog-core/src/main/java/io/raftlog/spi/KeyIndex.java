package io.raftlog.spi;

import java.util.List;

/**
 * Stores the offsets of one log's records under <i>labels</i>, so that raftlog can find the records
 * of a key. A label is an opaque hash of {@value #LABEL_BYTES} bytes. All labels of one key share
 * their first {@value #KEY_BYTES} bytes. Created by {@link NodeStorage#openKeyIndex}.
 *
 * <p>One thread at a time calls an index, and every method may block. Another thread may drop the
 * index or close the storage at any time. From then on, every call must throw.
 *
 * <p>raftlog can rebuild an index from its log, so nothing needs to be synced. After a crash, the
 * index must be as it was after some earlier call, or empty. <b>An index must never answer from
 * corrupt or incomplete data,</b> because a missing row makes a key look unchanged. It must throw
 * {@link StorageException} instead; raftlog then drops and rebuilds it.
 */
public interface KeyIndex {
  /** The length of a label. */
  int LABEL_BYTES = 24;

  /** The length of the prefix that all labels of one key share. */
  int KEY_BYTES = 16;

  /** A label and the offset of a record. */
  final class Row {
    private final byte[] label;
    private final long offset;

    /**
     * Creates a row.
     *
     * @param label {@value KeyIndex#LABEL_BYTES} bytes; not copied, so it must not change
     * @param offset at least 0
     */
    public Row(byte[] label, long offset) {
      this.label = label;
      this.offset = offset;
    }

    /** {@return the label, which must not be changed} */
    public byte[] label() {
      return label;
    }

    /** {@return the record's offset} */
    public long offset() {
      return offset;
    }
  }

  /** {@return the highest offset that was passed to {@link #trim}; 0 for a new index} */
  long startOffset();

  /** {@return the offset before which all rows were added or trimmed; 0 for a new index} */
  long endOffset();

  /** {@return the checksum that was last passed to {@link #add}; 0 for a new index} */
  long endChecksum();

  /**
   * Adds rows, and stores the new end offset and checksum, all atomically.
   *
   * @param rows in the order of their offsets, which lie from the old end offset up to the new one,
   *     exclusive; may be empty
   * @param endOffset higher than the current end offset
   * @param endChecksum an opaque value, by which raftlog checks after a restart that the index
   *     still belongs to the log
   */
  void add(List<Row> rows, long endOffset, long endChecksum);

  /**
   * Returns the highest offset of a label below a limit. Many lookups are for labels without rows.
   *
   * @param label the label
   * @param toOffset the limit, exclusive
   * @return the offset, or -1 if there is none. May be before {@link #startOffset}
   */
  long last(byte[] label, long toOffset);

  /**
   * Returns the lowest offsets of a label within a range.
   *
   * @param label the label
   * @param fromOffset the start of the range, inclusive
   * @param toOffset the end of the range, exclusive; at least {@code fromOffset}
   * @param max the maximum number of offsets, at least 1
   * @return the offsets, ascending; fewer than {@code max} only if the range has no more
   */
  long[] list(byte[] label, long fromOffset, long toOffset, int max);

  /**
   * Sets the start offset, and removes rows before it. Also raises the end offset to at least the
   * start offset. The offsets must be stored no later than the removal of any row.
   *
   * <p>Lookups wait for this call, so it should return within milliseconds. While it returns true,
   * raftlog calls it again.
   *
   * @param startOffset at least the current start offset
   * @return whether rows before the start offset may remain
   */
  boolean trim(long startOffset);
}
