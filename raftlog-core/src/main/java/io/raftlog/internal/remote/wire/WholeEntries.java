package io.raftlog.internal.remote.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.remote.proto.Records;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between log entries and a reply that carries them as they are stored. Thread-safe. */
public final class WholeEntries {
  private WholeEntries() {}

  /** Builds a reply from at least one entry. */
  public static Records pack(List<LogEntry> entries, long startOffset, long endOffset) {
    Records.Builder reply = Records.newBuilder();
    entries.forEach(
        entry -> reply.addEntries(UnsafeByteOperations.unsafeWrap(entry.bytes().duplicate())));
    return reply
        .setEntriesPlainLength(entries.stream().mapToInt(LogEntry::uncompressedLength).sum())
        .setNextOffset(entries.get(entries.size() - 1).header().endOffset())
        .setStartOffset(startOffset)
        .setEndOffset(endOffset)
        .build();
  }

  /**
   * Returns the records from an offset on, or those of them that a filter accepts. The size of each
   * entry is checked before it is decompressed.
   *
   * @throws MalformedEntryException if the entries are corrupt, too large or not the requested ones
   */
  public static ReadResult unpack(Records reply, long offset, @Nullable SliceFilter filter) {
    long next = offset;
    List<LogRecord> records = new ArrayList<>();
    long allowedBytes = Math.min(reply.getEntriesPlainLength(), Messages.MAX_READ_BYTES);
    for (ByteString bytes : reply.getEntriesList()) {
      LogEntry entry = LogEntry.parse(ByteBuffer.wrap(bytes.toByteArray()));
      allowedBytes -= entry.uncompressedLength();
      if (allowedBytes < 0 || !entry.holds(next)) {
        throw new MalformedEntryException(
            "entry %s of a reply is too large, or does not hold offset %s"
                .formatted(entry.index(), next));
      }
      if (filter == null) {
        var unused = entry.collect(next, Integer.MAX_VALUE, Long.MAX_VALUE, records);
        next = offset + records.size();
      } else {
        next = entry.scan(next, filter, Integer.MAX_VALUE, Long.MAX_VALUE, records);
      }
    }
    if (next != reply.getNextOffset()) {
      throw new MalformedEntryException(
          "the entries of a reply must end at offset %s, but ended at %s"
              .formatted(reply.getNextOffset(), next));
    }
    return new ReadResult(
        records, reply.getNextOffset(), reply.getStartOffset(), reply.getEndOffset());
  }
}
