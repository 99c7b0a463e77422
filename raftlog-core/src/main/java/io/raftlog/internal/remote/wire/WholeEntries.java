package io.raftlog.internal.remote.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.remote.proto.Records;
import io.raftlog.internal.replica.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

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
   * Returns the records from an offset on. The size of each entry is checked before it is
   * decompressed.
   *
   * @throws MalformedEntryException if the entries are corrupt, too large or not the requested ones
   */
  public static ReadResult unpack(Records reply, long offset) {
    List<LogRecord> records = new ArrayList<>();
    long allowedBytes = Math.min(reply.getEntriesPlainLength(), Messages.MAX_READ_BYTES);
    for (ByteString bytes : reply.getEntriesList()) {
      LogEntry entry = LogEntry.parse(ByteBuffer.wrap(bytes.toByteArray()));
      allowedBytes -= entry.uncompressedLength();
      long next = offset + records.size();
      if (allowedBytes < 0 || !entry.holds(next)) {
        throw new MalformedEntryException(
            "entry %s of a reply is too large, or does not hold offset %s"
                .formatted(entry.index(), next));
      }
      var unused = entry.collect(next, Integer.MAX_VALUE, Long.MAX_VALUE, records);
    }
    if (offset + records.size() != reply.getNextOffset()) {
      throw new MalformedEntryException(
          "the entries of a reply must end at offset %s, but ended at %s"
              .formatted(reply.getNextOffset(), offset + records.size()));
    }
    return new ReadResult(
        records, reply.getNextOffset(), reply.getStartOffset(), reply.getEndOffset());
  }
}
