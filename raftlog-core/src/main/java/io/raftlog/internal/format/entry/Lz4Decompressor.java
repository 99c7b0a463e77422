package io.raftlog.internal.format.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Reads the LZ4 block format. The JVM checks every access, since a block may be damaged. The
 * checked decompressor of lz4-java copies single bytes, and would halve the speed of a reader. Any
 * thread.
 *
 * <p>A block is a series of sequences. Each has literals, and then a match: a copy of earlier
 * bytes. The last sequence ends after its literals.
 *
 * <pre>
 * u8   the number of literals in the high half, and the length of the match less 4 in the low half
 *      if the high half is 15: bytes to add to it, up to the first that is not 255
 *      the literals
 * u16  the distance of the match, little-endian
 *      if the low half is 15: bytes to add to it, in the same way
 * </pre>
 */
final class Lz4Decompressor {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle DISTANCE =
      MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int MIN_MATCH = 4;
  private static final int FULL_HALF = 15;
  private static final int FULL_BYTE = 255;

  /** Up to this many bytes are copied faster as words than by {@link System#arraycopy}. */
  private static final int SHORT_BYTES = 4 * Long.BYTES;

  private Lz4Decompressor() {}

  /**
   * Inflates the block between two positions.
   *
   * @return whether it is a block of exactly the length of {@code plain}
   */
  static boolean tryInflate(byte[] block, int from, int to, byte[] plain) {
    int at = from;
    int filled = 0;
    while (at < to) {
      int halves = block[at++] & FULL_BYTE;
      long literals = halves >> 4;
      if (literals == FULL_HALF) {
        literals += rest(block, at, to);
        at += restBytes(literals);
      }
      if (literals > Math.min(to - at, plain.length - filled)) {
        return false;
      }
      copy(block, at, plain, filled, (int) literals);
      at += (int) literals;
      filled += (int) literals;
      if (at > to - Character.BYTES) {
        return at == to && filled == plain.length;
      }
      int distance = (char) DISTANCE.get(block, at);
      at += Character.BYTES;
      long match = halves & FULL_HALF;
      if (match == FULL_HALF) {
        match += rest(block, at, to);
        at += restBytes(match);
      }
      match += MIN_MATCH;
      if (distance == 0 || distance > filled || match > plain.length - filled) {
        return false;
      }
      repeat(plain, filled - distance, filled, (int) match);
      filled += (int) match;
    }
    return false;
  }

  private static long rest(byte[] block, int from, int to) {
    long sum = 0;
    int part = FULL_BYTE;
    for (int at = from; at < to && part == FULL_BYTE; at++) {
      part = block[at] & FULL_BYTE;
      sum += part;
    }
    return sum;
  }

  private static int restBytes(long number) {
    return (int) ((number - FULL_HALF) / FULL_BYTE) + 1;
  }

  /** A match may be longer than its distance, and then repeats itself. */
  private static void repeat(byte[] plain, int from, int to, int count) {
    int done = 0;
    do {
      int part = Math.min(count - done, to + done - from);
      copy(plain, from, plain, to + done, part);
      done += part;
    } while (done < count);
  }

  /** Copies bytes to a place that they do not overlap. May overwrite some bytes behind it. */
  private static void copy(byte[] source, int from, byte[] target, int to, int count) {
    if (count > SHORT_BYTES
        || from > source.length - SHORT_BYTES
        || to > target.length - SHORT_BYTES) {
      System.arraycopy(source, from, target, to, count);
      return;
    }
    for (int i = 0; i < SHORT_BYTES; i += Long.BYTES) {
      WORD.set(target, to + i, (long) WORD.get(source, from + i));
    }
  }
}
