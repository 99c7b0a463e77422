package io.raftlog.internal.remote.server;

import com.google.protobuf.ByteString;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.remote.proto.Records;
import io.raftlog.internal.remote.wire.Messages;
import io.raftlog.internal.remote.wire.PackedRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the encoded records of one reply to a client, from one or more consecutive reads
 * (scans) of the log. It holds only copies of the records, so it does not keep their entries in
 * memory. Used only by the thread that serves clients.
 */
final class GatheredRecords {
  private ByteString packed = ByteString.EMPTY;
  private int count;
  private @Nullable LogRecord last;

  /**
   * Adds the first records of a scan, and returns the whole reply so far. Its next offset shows how
   * many records were added.
   */
  Records add(ReadResult scan, int maxBytes) {
    List<LogRecord> records = scan.records();
    Records part = PackedRecords.pack(scan, maxBytes - packed.size(), last);
    if (count > 0 && packed.size() + part.getPacked().size() > Messages.MAX_READ_BYTES) {
      // This scan's records would make the reply too large, so leave them for the client's next
      // read.
      return part.toBuilder().setPacked(packed).setNextOffset(records.get(0).offset()).build();
    }
    int added = countBefore(records, part.getNextOffset());
    if (added > 0) {
      last = PackedRecords.withoutContent(records.get(added - 1));
      count += added;
      packed = packed.concat(part.getPacked());
    }
    return part.toBuilder().setPacked(packed).build();
  }

  static int countBefore(List<LogRecord> records, long offset) {
    int count = records.size();
    while (count > 0 && records.get(count - 1).offset() >= offset) {
      count--;
    }
    return count;
  }

  int count() {
    return count;
  }

  int bytes() {
    return packed.size();
  }
}
