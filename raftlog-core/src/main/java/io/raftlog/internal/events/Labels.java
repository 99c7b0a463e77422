package io.raftlog.internal.events;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.support.Sha256;
import io.raftlog.spi.KeyIndex;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Computes what a {@link KeyIndex} stores about records. Used by one thread at a time.
 *
 * <p>A label is the first 16 bytes of the key's SHA-256, and 8 bytes that are 0 for an event, 1 for
 * a replayed dead letter, or the hash of an append's id with its highest bit set. Stored indexes
 * depend on these rules. To change them, raise {@link #FORMAT}, which makes members rebuild.
 *
 * <p>The request id's header, {@code raftlog-append-id}, is indexed only for the producer {@code
 * raftlog-events}, because dead letters and forwarding consumers copy headers.
 *
 * <p>Indexing the request ids lets any instance recognize a retry, at any version. The cost is a
 * second row for each key of an append. A pool of producers would instead use up producer ids and
 * quotas, and a retry on another instance would still need an id.
 */
final class Labels {
  private static final long FORMAT = 1;
  private static final long EVENT = 0;
  private static final long REPLAY = 1;
  private static final String EVENTS_PRODUCER = ProducerId.EVENTS.toString();

  private final MessageDigest sha256 = Sha256.newDigest();

  /** Returns the label of a key's events. */
  byte[] ofEvents(ByteBuffer key) {
    sha256.update(key.duplicate());
    return withSuffix(sha256.digest(), EVENT);
  }

  /** Returns the label of the replayed dead letters of the key whose events have a label. */
  static byte[] ofReplays(byte[] events) {
    return withSuffix(events, REPLAY);
  }

  /** Returns the label of an append's id, for the key whose events have a label. */
  byte[] ofId(byte[] events, ByteBuffer id) {
    sha256.update(id.duplicate());
    return withSuffix(events, ByteBuffer.wrap(sha256.digest()).getLong() | Long.MIN_VALUE);
  }

  private static byte[] withSuffix(byte[] keyHash, long suffix) {
    return ByteBuffer.wrap(Arrays.copyOf(keyHash, KeyIndex.LABEL_BYTES))
        .putLong(KeyIndex.KEY_BYTES, suffix)
        .array();
  }

  void addRows(LogRecord record, List<KeyIndex.Row> rows) {
    ByteBuffer key = record.key();
    if (key == null) {
      return;
    }
    byte[] events = ofEvents(key);
    rows.add(
        new KeyIndex.Row(
            DeadLetter.isReplay(record) ? ofReplays(events) : events, record.offset()));
    // Dead letters and forwarded results copy the header, but are no conditional appends.
    if (isConditional(record)) {
      record
          .header(ConditionalAppend.ID_HEADER)
          .ifPresent(id -> rows.add(new KeyIndex.Row(ofId(events, id.value()), record.offset())));
    }
  }

  /** Whether a conditional append has stored a record. */
  static boolean isConditional(LogRecord record) {
    return record.producerId().equals(EVENTS_PRODUCER)
        && record.sequence() != LogRecord.NO_SEQUENCE;
  }

  /** Returns a value that tells a record from any other that a log could have at its offset. */
  static long checksum(LogRecord record) {
    CRC32C payload = new CRC32C();
    payload.update(record.payload());
    int origin = Objects.hash(FORMAT, record.timestamp(), record.producerId(), record.sequence());
    return (long) origin << Integer.SIZE | payload.getValue();
  }
}
