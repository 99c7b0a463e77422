package io.raftlog.internal.read;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.port.ReadBudget;
import io.raftlog.internal.port.ReadLease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Makes a short result that keeps no entry in memory, when the readers' budget is tight. */
final class RecordCopies {
  /** About what the objects of one record take on the heap. */
  static final int RECORD_OVERHEAD_BYTES = 128;

  private RecordCopies() {}

  /**
   * Copies the first records of a result, and counts them in the budget. It takes one record at
   * least, so that subscribers which block cannot stop other readers.
   */
  static ReadResult shorten(ReadResult whole, ReadBudget budget, ReadLease lease) {
    long mostBytes = budget.copyBytes();
    List<LogRecord> copies = new ArrayList<>();
    long bytes = 0;
    long nextOffset = whole.nextOffset();
    for (LogRecord record : whole.records()) {
      long size = bytes(record);
      if (!copies.isEmpty() && bytes + size > mostBytes) {
        nextOffset = record.offset();
        break;
      }
      copies.add(copy(record));
      bytes += size;
    }
    ReadResult result = new ReadResult(copies, nextOffset, whole.startOffset(), whole.endOffset());
    budget.hold(lease, bytes);
    return result;
  }

  private static long bytes(LogRecord record) {
    ByteBuffer key = record.key();
    long bytes = RECORD_OVERHEAD_BYTES;
    bytes += record.payload().remaining();
    bytes += key == null ? 0 : key.remaining();
    for (Header header : record.headers()) {
      bytes += RECORD_OVERHEAD_BYTES;
      bytes += header.value().remaining();
    }
    return bytes;
  }

  private static LogRecord copy(LogRecord record) {
    ByteBuffer key = record.key();
    return new LogRecord(
        record.offset(),
        record.timestamp(),
        record.producerId(),
        record.sequence(),
        key == null ? null : copy(key),
        record.headers().stream()
            .map(header -> new Header(header.name(), copy(header.value())))
            .toList(),
        copy(record.payload()));
  }

  private static ByteBuffer copy(ByteBuffer view) {
    return ByteBuffer.allocate(view.remaining()).put(view).flip().asReadOnlyBuffer();
  }
}
