package io.raftlog;

import io.raftlog.internal.shared.Buffers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One record of a log.
 *
 * @param offset the record's position in the log: 0, 1, 2 … without gaps, except for the snapshots
 *     and timers of a {@link StateMachine}
 * @param timestamp when the leader appended the record, by its wall clock, in milliseconds since
 *     1970. Does not decrease along the log while the nodes' clocks differ by less than 10 seconds.
 *     If a leader's clock was further ahead than that, timestamps jump back to the correct time
 *     under the next leader
 * @param producerId the id of the producer that appended the record; for a record appended by
 *     {@link Subscription#commit(long, List)}, the subscription's name
 * @param sequence the record's sequence number; {@link #NO_SEQUENCE} for a record appended together
 *     with an offset commit
 * @param key read-only, from position 0 to its limit; null when the record has no key
 * @param headers in the order in which they were added; unmodifiable
 * @param payload read-only, from position 0 to its limit. It shares memory with raftlog's cache, so
 *     holding it keeps the whole batch in memory: to keep a payload for long, copy it with {@link
 *     #payloadBytes}
 */
public record LogRecord(
    long offset,
    long timestamp,
    String producerId,
    long sequence,
    @Nullable ByteBuffer key,
    List<Header> headers,
    ByteBuffer payload) {
  /** The sequence of a record that was appended with the commit of a subscription. */
  public static final long NO_SEQUENCE = -1;

  /**
   * Returns a view of the key with an independent position.
   *
   * @return read-only, from position 0 to its limit; null when there is none
   */
  @Override
  public @Nullable ByteBuffer key() {
    return key == null ? null : key.duplicate();
  }

  /**
   * Returns a view of the payload with an independent position.
   *
   * @return read-only, from position 0 to its limit
   */
  @Override
  public ByteBuffer payload() {
    return payload.duplicate();
  }

  /**
   * Returns a description with the payload size and the header names, but without the key or
   * payload.
   *
   * @return one line
   */
  @Override
  public String toString() {
    return "LogRecord[offset="
        + offset
        + ", timestamp="
        + timestamp
        + ", producerId="
        + producerId
        + ", sequence="
        + sequence
        + ", headers="
        + headers.stream().map(Header::name).toList()
        + ", "
        + payload.remaining()
        + " bytes]";
  }

  /**
   * Returns a copy of the payload.
   *
   * @return its bytes
   */
  public byte[] payloadBytes() {
    return Buffers.bytesOf(payload);
  }

  /**
   * Returns the payload as text, as {@link Message#ofText} has stored it.
   *
   * @return the payload decoded as UTF-8, with U+FFFD in place of malformed bytes
   */
  public String text() {
    return Buffers.textOf(payload);
  }

  /**
   * Returns a copy of the key.
   *
   * @return its bytes; null when the record has no key
   */
  public byte @Nullable [] keyBytes() {
    return key == null ? null : Buffers.bytesOf(key);
  }

  /**
   * Returns the key as text, as {@link Message#withTextKey} has stored it.
   *
   * @return the key decoded as UTF-8, with U+FFFD in place of malformed bytes; null when the record
   *     has no key
   */
  public @Nullable String keyText() {
    return key == null ? null : Buffers.textOf(key);
  }

  /**
   * Returns the last header with the given name. {@link #headers} also lists earlier headers with
   * that name.
   *
   * @param name the header's name, which is case-sensitive
   * @return the header; empty when the record has none with that name
   */
  public Optional<Header> header(String name) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (name.equals(headers.get(i).name())) {
        return Optional.of(headers.get(i));
      }
    }
    return Optional.empty();
  }
}
