package io.raftlog.internal.format.entry;

import java.nio.ByteBuffer;

/** Encodes numbers in zigzag form, with seven bits per byte and the lowest bits first. */
final class Varints {
  private Varints() {}

  static void put(ByteBuffer to, long value) {
    long rest = zigzag(value);
    for (; rest >>> 7 != 0; rest >>>= 7) {
      to.put((byte) (rest | 0x80));
    }
    to.put((byte) rest);
  }

  static int bytesOf(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(zigzag(value) | 1) + 6) / 7;
  }

  private static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }

  static long next(ByteBuffer from) {
    long zigzag = 0;
    for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
      if (shift >= Long.SIZE || !from.hasRemaining()) {
        throw new MalformedEntryException("malformed run: a number is truncated or too long");
      }
      next = from.get() & 0xff;
      zigzag |= (next & 0x7fL) << shift;
    }
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }
}
