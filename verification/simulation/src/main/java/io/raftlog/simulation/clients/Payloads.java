package io.raftlog.simulation.clients;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes payloads whose bytes all follow from the record's key, so that every byte of a read can be
 * checked.
 */
public final class Payloads {
  private final int maxBytes;

  Payloads(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  public RecordBodies of(RecordKey first, int count) {
    List<byte[]> payloads = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      payloads.add(bytes(new RecordKey(first.producer(), first.sequence() + i, first.version())));
    }
    return RecordBodies.of(payloads);
  }

  /**
   * The key of the first record that is appended atomically with an offset commit. The history
   * treats each such commit as a separate producer.
   */
  static RecordKey firstResult(ControlRun.Position commit) {
    return new RecordKey(
        commit.subscription() + "@" + commit.generation() + "-" + commit.position(), 0, 0);
  }

  private byte[] bytes(RecordKey key) {
    byte[] name =
        (key.producer() + "/" + key.sequence() + "/" + key.version() + "/")
            .getBytes(StandardCharsets.US_ASCII);
    SeededRandom filler =
        new SeededRandom(key.producer().hashCode() * 31L + key.sequence() * 7 + key.version());
    int length = Math.max(name.length, (int) filler.between(0, maxBytes));
    byte[] bytes = new byte[length];
    // Most payloads repeat a few random bytes, so that they compress well. The others are entirely
    // random.
    int period = filler.chance(0.8) ? (int) filler.between(1, 12) : length;
    for (int i = name.length; i < length; i++) {
      bytes[i] = i - period < name.length ? (byte) filler.nextLong() : bytes[i - period];
    }
    System.arraycopy(name, 0, bytes, 0, name.length);
    return bytes;
  }

  /**
   * Returns the key of the record with this payload. Checks the producer, the sequence, and every
   * byte.
   */
  public RecordKey keyOf(ByteBuffer payload, String producer, long sequence) {
    byte[] bytes = new byte[payload.remaining()];
    payload.duplicate().get(bytes);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    String[] parts = text.split("/", 4);
    Violation.unless(parts.length == 4, "BytesAsSent", () -> "not a payload: " + text);
    RecordKey key = new RecordKey(parts[0], Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
    Violation.unless(
        sequence == LogRecord.NO_SEQUENCE
            ? key.producer().startsWith(producer + "@")
            : key.producer().equals(producer) && key.sequence() == sequence,
        "BytesAsSent",
        () -> key + " stands where " + producer + "/" + sequence + " should");
    Violation.unless(
        java.util.Arrays.equals(bytes, bytes(key)),
        "BytesAsSent",
        () -> "the bytes of " + key + " differ");
    return key;
  }
}
