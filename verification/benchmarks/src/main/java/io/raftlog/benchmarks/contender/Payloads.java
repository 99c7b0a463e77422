package io.raftlog.benchmarks.contender;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Generates and verifies payloads. A payload is the record's 8-byte number, followed by content
 * derived from that number: either incompressible bytes of a fixed size, or lines of text.
 * Immutable.
 */
public final class Payloads {
  /** The size of a small record in the comparison. */
  public static final int SMALL_BYTES = 100;

  private static final int POOL_BYTES = 1 << 20;
  private static final long SEED = 42;

  /**
   * The minimum distance in the pool between the payloads of consecutive records. The actual
   * distance is odd, so that start positions repeat only after many records. It is also at least
   * the payload size, so that consecutive payloads do not overlap.
   */
  private static final long STRIDE = 7_919;

  private final int payloadBytes;
  private final byte[] pool;

  /**
   * The start of each text payload in the pool, followed by the end of the last payload. Empty for
   * random payloads.
   */
  private final int[] starts;

  /**
   * Prepares random payloads.
   *
   * @param payloadBytes the size of each payload, from 8 bytes to 1 MiB
   */
  public Payloads(int payloadBytes) {
    if (payloadBytes < Long.BYTES || payloadBytes > POOL_BYTES) {
      throw new IllegalArgumentException(
          "payload must have from 8 to " + POOL_BYTES + " bytes, is " + payloadBytes);
    }
    this.payloadBytes = payloadBytes;
    this.pool = new byte[POOL_BYTES + payloadBytes];
    new Random(SEED).nextBytes(pool);
    this.starts = new int[0];
  }

  private Payloads(byte[] pool, int[] starts) {
    this.payloadBytes = pool.length / (starts.length - 1);
    this.pool = pool;
    this.starts = starts;
  }

  /**
   * Prepares text payloads of {@code linesEach} consecutive lines. They wrap around at the end of
   * the list.
   */
  public static Payloads ofLines(List<String> lines, int linesEach) {
    if (lines.size() < linesEach) {
      throw new IllegalArgumentException(
          "the text must have " + linesEach + " lines, has " + lines.size());
    }
    ByteArrayOutputStream pool = new ByteArrayOutputStream();
    int[] starts = new int[lines.size() / linesEach + 1];
    for (int i = 1; i < starts.length; i++) {
      String text = String.join("\n", lines.subList((i - 1) * linesEach, i * linesEach));
      pool.writeBytes(new byte[Long.BYTES]);
      pool.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
      starts[i] = pool.size();
    }
    return new Payloads(pool.toByteArray(), starts);
  }

  /** Returns the payload size in bytes. For text, this is the mean size. */
  public int payloadBytes() {
    return payloadBytes;
  }

  /** Returns the number of the record whose payload starts at the buffer's position. */
  public static long numberOf(ByteBuffer payload) {
    return payload.getLong(payload.position());
  }

  /** Makes the payload of a record. */
  public byte[] create(long number) {
    byte[] payload = new byte[length(number)];
    System.arraycopy(pool, offset(number), payload, 0, payload.length);
    ByteBuffer.wrap(payload).putLong(number);
    return payload;
  }

  /**
   * Returns the number of the record with this payload, or -1 if this generator did not produce it.
   */
  public long verify(byte[] payload) {
    if (payload.length < Long.BYTES) {
      return -1;
    }
    long number = ByteBuffer.wrap(payload).getLong();
    int offset = offset(number);
    boolean same =
        Arrays.equals(
            payload,
            Long.BYTES,
            payload.length,
            pool,
            offset + Long.BYTES,
            offset + length(number));
    return same ? number : -1;
  }

  private int offset(long number) {
    return starts.length == 0
        ? Math.floorMod(number * Math.max(STRIDE, payloadBytes | 1), POOL_BYTES)
        : starts[Math.floorMod(number, starts.length - 1)];
  }

  private int length(long number) {
    return starts.length == 0
        ? payloadBytes
        : starts[Math.floorMod(number, starts.length - 1) + 1] - offset(number);
  }
}
