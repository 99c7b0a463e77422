package io.raftlog.admin.internal.protocol;

import io.raftlog.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record. The timestamp is in milliseconds since 1970. */
public record RecordView(
    long offset,
    long timestamp,
    String producer,
    long sequence,
    @Nullable Bytes key,
    List<HeaderView> headers,
    Bytes payload) {
  /**
   * The response to a read; see {@link io.raftlog.ReadResult}.
   *
   * @param fromOffset the first offset that was searched for a key; null if no key was applied
   * @param trimmedUntilMillis the timestamp of the newest trimmed record, if the read asked for an
   *     earlier time; otherwise null
   */
  public record Page(
      List<RecordView> records,
      @Nullable Long fromOffset,
      long nextOffset,
      long startOffset,
      long endOffset,
      @Nullable Long trimmedUntilMillis) {}

  /**
   * One step of a payload search, which covered {@code fromOffset} to the exclusive {@code
   * toOffset}.
   *
   * @param records the matches, in offset order
   * @param more whether older records remain to be searched
   */
  public record Matches(
      List<RecordView> records, long fromOffset, long toOffset, long startOffset, boolean more) {}

  public static RecordView of(LogRecord record) {
    return of(record, Integer.MAX_VALUE);
  }

  /**
   * Describes a record, with its key, header values and payload shortened to {@code maxBytes} each.
   */
  public static RecordView of(LogRecord record, int maxBytes) {
    ByteBuffer key = record.key();
    return new RecordView(
        record.offset(),
        record.timestamp(),
        record.producerId(),
        record.sequence(),
        key == null ? null : Bytes.of(key, maxBytes),
        record.headers().stream()
            .map(header -> new HeaderView(header.name(), Bytes.of(header.value(), maxBytes)))
            .toList(),
        Bytes.of(record.payload(), maxBytes));
  }
}
