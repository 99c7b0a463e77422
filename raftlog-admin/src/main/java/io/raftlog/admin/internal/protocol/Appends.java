package io.raftlog.admin.internal.protocol;

import io.raftlog.Message;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records to append in order, but not atomically. All get the same key and headers. Without a
 * producer id, the node uses a producer id that all such requests share.
 *
 * @param sequence the producer's sequence number for the first record; null for 0
 */
public record Appends(
    @Nullable String producer,
    @Nullable Long sequence,
    @Nullable Bytes key,
    @Nullable List<HeaderView> headers,
    List<Bytes> payloads) {
  /**
   * A record that is in the log. The offset is -1 for a duplicate that is so old that its offset is
   * no longer known.
   */
  public record Stored(long offset, boolean duplicate) {}

  /** The leading records that were stored, and the problem that stopped the remaining records. */
  public record Outcome(List<Stored> stored, @Nullable Problem problem) {}

  public Appends {
    Objects.requireNonNull(payloads, "payloads are missing");
    if (payloads.isEmpty() || payloads.size() > Protocol.MAX_RECORDS) {
      throw new IllegalArgumentException(
          "an append must have 1 to %s payloads, but had %s"
              .formatted(Protocol.MAX_RECORDS, payloads.size()));
    }
    payloads = List.copyOf(payloads);
    headers = headers == null ? null : List.copyOf(headers);
  }

  /** Builds the message for the payload at an index, with the shared key and headers. */
  public Message message(int index) {
    Message message = Message.of(payloads.get(index).decode());
    if (headers != null) {
      for (HeaderView header : headers) {
        message = message.withHeader(header.name(), header.value().decode());
      }
    }
    return key == null ? message : message.withKey(key.decode());
  }
}
