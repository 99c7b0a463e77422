package io.raftlog.internal.replica.log;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A checked entry in memory. Immutable, shared by the loop and by readers; its bytes never change.
 */
public final class LogEntry {
  private final EntryHeader header;
  private final ByteBuffer bytes;
  private final Extent extent;

  /** Built on first use; threads that race build equal ones. */
  private volatile @Nullable RecordIndex records;

  private LogEntry(EntryHeader header, ByteBuffer bytes) {
    this.header = header;
    this.bytes = bytes;
    this.extent = Extent.of(header, bytes);
  }

  /**
   * Parses and checks an entry that was read or received. It begins at the buffer's position, and
   * is big-endian whatever the buffer's byte order is.
   */
  public static LogEntry parse(ByteBuffer buffer) {
    ByteBuffer bigEndian = buffer.slice();
    EntryHeader header = EntryLayout.header(bigEndian);
    return new LogEntry(header, bigEndian.slice(0, header.length()));
  }

  /**
   * Reads and checks entries from an index on, which the storage must have. A damaged entry ends
   * the list; only a read that begins there throws. Blocks.
   */
  public static List<LogEntry> read(LogStorage storage, long fromIndex, int maxBytes) {
    List<LogEntry> entries = new ArrayList<>();
    for (ByteBuffer bytes : storage.read(fromIndex, maxBytes)) {
      try {
        entries.add(parse(bytes).mustBe(fromIndex + entries.size()));
      } catch (MalformedEntryException e) {
        if (entries.isEmpty()) {
          throw e;
        }
        break;
      }
    }
    if (entries.isEmpty()) {
      throw StorageException.corrupted("the storage does not hold entry " + fromIndex, null);
    }
    return entries;
  }

  /** Whether a read has failed because of damaged bytes, and not because of the disk. */
  public static boolean isDamage(Throwable cause) {
    return cause instanceof MalformedEntryException
        || (cause instanceof StorageException failed && failed.isCorruption());
  }

  /** Completes an entry: writes the header into the space before the body. */
  public static LogEntry seal(EntryHeader header, ByteBuffer body) {
    EntryLayout.putHeader(body, header);
    return new LogEntry(header, body);
  }

  public EntryHeader header() {
    return header;
  }

  public Extent extent() {
    return extent;
  }

  public long index() {
    return header.index();
  }

  public long term() {
    return header.term();
  }

  public int length() {
    return header.length();
  }

  /** The whole entry; to be read only through a duplicate. */
  public ByteBuffer bytes() {
    return bytes;
  }

  public StoredEntry stored() {
    return new StoredEntry(
        header.index(), header.term(), header.firstOffset(), header.recordCount(), bytes);
  }

  /** Whether the entry has the record with this offset. */
  public boolean holds(long offset) {
    return offset >= header.firstOffset() && offset < header.endOffset();
  }

  boolean holdsRecords() {
    return header.kind() == EntryKind.RECORDS;
  }

  /** The body of a trim entry. */
  TrimState trim() {
    return TrimState.decode(bytes.duplicate().position(EntryLayout.HEADER_BYTES));
  }

  RunCursor runs() {
    return new RunCursor(bytes.duplicate());
  }

  /**
   * Adds the entry's records from an offset on, up to the limits or an internal record. Returns
   * their size in the log, in bytes. It includes the records' headers, so that records without
   * payload reach the limit too.
   */
  public long collect(long fromOffset, int maxRecords, long maxBytes, List<LogRecord> into) {
    RecordIndex index = recordIndex();
    long sum = 0;
    for (long offset = fromOffset; offset < header.endOffset() && !isInternal(offset); offset++) {
      int number = (int) (offset - header.firstOffset());
      int length = index.length(number);
      if (into.size() >= maxRecords || (sum + length > maxBytes && !into.isEmpty())) {
        break;
      }
      into.add(index.record(number));
      sum += length;
    }
    return sum;
  }

  /** Whether a record of this entry is raftlog's own, which readers do not see. */
  public boolean isInternal(long offset) {
    return firstVisible(offset) != offset;
  }

  /** The first record from an offset on that readers see, or the entry's end offset. */
  public long firstVisible(long offset) {
    return header.firstOffset() + recordIndex().firstVisible((int) (offset - header.firstOffset()));
  }

  /** A record of this entry, internal or not. */
  public LogRecord record(long offset) {
    return recordIndex().record((int) (offset - header.firstOffset()));
  }

  private RecordIndex recordIndex() {
    RecordIndex index = records;
    if (index == null) {
      index = RecordIndex.of(this);
      records = index;
    }
    return index;
  }

  /** Checks that the entry has the expected index. */
  public LogEntry mustBe(long index) {
    if (index() != index) {
      throw new MalformedEntryException("found entry " + index() + " in the place of " + index);
    }
    return this;
  }

  /**
   * Checks what the checksum does not prove: that the body has the structure that the header
   * states.
   */
  public LogEntry checkBody() {
    if (holdsRecords()) {
      records = RecordIndex.of(this);
    } else if (header.kind() == EntryKind.NO_OP && header.length() != EntryLayout.HEADER_BYTES) {
      throw new MalformedEntryException("a no-op has no body");
    } else if (header.kind() == EntryKind.TRIM && trim().startOffset() > header.firstOffset()) {
      throw new MalformedEntryException("a trim beyond the end of the log");
    }
    return this;
  }
}
