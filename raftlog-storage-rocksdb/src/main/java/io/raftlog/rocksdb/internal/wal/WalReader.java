package io.raftlog.rocksdb.internal.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads the records of one file of the write-ahead log. Used by one thread.
 *
 * <p>Records are read into heap memory, because one may be larger than all direct memory of the
 * process.
 */
final class WalReader {
  /** The size of one read, in bytes, unless a record is longer. */
  private static final int WINDOW_BYTES = 1 << 20;

  private final WalFile file;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
  private long windowStart;

  WalReader(WalFile file) {
    this.file = file;
  }

  /** The result of {@link #find}. */
  enum Found {
    /** An intact record. */
    RECORD,
    /** An intact header, but its payload is corrupt or torn. */
    HEADER,
    /** No intact record header. */
    NOTHING
  }

  /**
   * Looks for a record with this number at a position. After {@link Found#RECORD}, {@link #payload}
   * returns its payload.
   *
   * @param position where the record would begin
   * @param number the record's number
   */
  Found find(long position, long number) throws IOException {
    if (!isHeader(position, number, number)) {
      return Found.NOTHING;
    }
    int length = length(position);
    load(position, WalFile.RECORD_HEADER_BYTES + length);
    crc.reset();
    crc.update(payload(position));
    return window.getInt(indexInWindow(position) + 12) == (int) crc.getValue()
        ? Found.RECORD
        : Found.HEADER;
  }

  /** The payload of the record that begins at this position, valid until the next read. */
  ByteBuffer payload(long position) {
    return window.slice(indexInWindow(position) + WalFile.RECORD_HEADER_BYTES, length(position));
  }

  /**
   * Searches from position {@code from} for the header of any record with a number above {@code
   * number}. Such a header proves that the preceding record was synced. The search may cover many
   * stale bytes, in which a checksum can match by chance. A header is therefore accepted only if
   * its number is plausible: all missing records must fit into the skipped bytes.
   *
   * @return the position of the header, or -1 when there is none
   */
  long findLaterHeader(long from, long number) throws IOException {
    for (long at = from; at < file.bytes(); at = WalFile.nextAlignedPosition(at)) {
      long fitting = (at - from) / WalFile.RECORD_HEADER_BYTES;
      if (isHeader(at, number + 1, number + fitting)) {
        return at;
      }
    }
    return -1;
  }

  /**
   * Finds the header that follows a corrupt record. If the record's own header is intact, the
   * position directly after its payload is tried first.
   *
   * @return the position of the header, or -1 when there is none
   */
  long findHeaderAfterCorruptRecord(long position, long number) throws IOException {
    if (isHeader(position, number, number)) {
      long end = WalFile.end(position, length(position));
      if (isHeader(end, number + 1, number + 1)) {
        return end;
      }
    }
    return findLaterHeader(position, number);
  }

  /** The number in the header that was found at this position. */
  long number(long position) {
    return window.getLong(indexInWindow(position));
  }

  private boolean isHeader(long position, long from, long to) throws IOException {
    if (position + WalFile.RECORD_HEADER_BYTES > file.bytes()) {
      return false;
    }
    load(position, WalFile.RECORD_HEADER_BYTES);
    int at = indexInWindow(position);
    long number = window.getLong(at);
    int length = length(position);
    return number >= from
        && number <= to
        && length > 0
        && length <= file.bytes() - position - WalFile.RECORD_HEADER_BYTES
        && file.headerChecksum(position, number, length, window.getInt(at + 12))
            == window.getInt(at + 16);
  }

  /** The payload length of the record that was found at this position. */
  int length(long position) {
    return window.getInt(indexInWindow(position) + 8);
  }

  private int indexInWindow(long position) {
    return (int) (position - windowStart);
  }

  /**
   * Ensures that the read buffer {@code window} holds {@code bytes} bytes of the file, starting at
   * {@code position}. The range must not extend past the end of the file.
   */
  private void load(long position, int bytes) throws IOException {
    if (position >= windowStart && position + bytes <= windowStart + window.limit()) {
      return;
    }
    if (window.capacity() < bytes) {
      window = ByteBuffer.allocate(bytes);
    }
    window.clear();
    windowStart = position;
    file.read(window, position);
    window.flip();
    if (window.limit() < bytes) {
      throw new IOException(file.path() + " became shorter while it was read");
    }
  }
}
