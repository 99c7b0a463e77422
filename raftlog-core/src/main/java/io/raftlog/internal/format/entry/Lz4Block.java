package io.raftlog.internal.format.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Writes and reads the LZ4 block format. The JVM checks every access, since a block may be damaged.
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
final class Lz4Block {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle DISTANCE =
      MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int MIN_MATCH = 4;
  private static final int MAX_DISTANCE = 0xffff;
  private static final int FULL_HALF = 15;
  private static final int FULL_BYTE = 255;

  /** The format wants no match in the last 5 bytes, and none that begins in the last 12. */
  private static final int LAST_LITERALS = 5;

  /**
   * The search compares six bytes of a word. Shorter matches cost more time than they are worth.
   */
  private static final int UNCOMPARED_BITS = 16;

  private static final int HASH_BITS = 12;
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  /** The search tries every second place: that is faster, for a tenth more bytes. */
  private static final int STEP = 2;

  /** The step grows with each 128 literals in a row, so that random bytes cost little. */
  private static final int STEP_BITS = 7;

  /** Up to this many bytes are copied faster as words than by {@link System#arraycopy}. */
  private static final int SHORT_BYTES = 4 * Long.BYTES;

  /**
   * The sequences for a stretch of the plain bytes, up to its last match.
   *
   * @param from where the first sequence's literals begin
   * @param to where the last match ends
   */
  record Part(int from, int to, ByteBuffer sequences) {
    static final Part WITHOUT_MATCHES = new Part(0, 0, ByteBuffer.allocate(0));
  }

  private Lz4Block() {}

  /** Makes a sequence wherever bytes between two positions were seen before. */
  static Part compress(byte[] plain, int from, int to) {
    byte[] block = new byte[(to - from) / 4];
    int length = 0;
    int[] lastSeen = new int[1 << HASH_BITS];
    int matchesTo = to - LAST_LITERALS;
    int written = from;
    for (int at = from + 1; at <= matchesTo - Long.BYTES; ) {
      long word = word(plain, at) << UNCOMPARED_BITS;
      int hash = (int) (word * GOLDEN_RATIO >>> (Long.SIZE - HASH_BITS)) & (lastSeen.length - 1);
      int seen = from + lastSeen[hash];
      lastSeen[hash] = at - from;
      int distance = at - seen;
      if (distance > MAX_DISTANCE || word(plain, seen) << UNCOMPARED_BITS != word) {
        at += STEP + ((at - written) >> STEP_BITS);
        continue;
      }
      int same = Arrays.mismatch(plain, at, matchesTo, plain, seen, matchesTo - distance);
      int end = same < 0 ? matchesTo : at + same;
      if (seen - from >= Long.BYTES) {
        long before = word(plain, at - Long.BYTES) ^ word(plain, seen - Long.BYTES);
        at -= Math.min(at - written, Long.numberOfLeadingZeros(before) >> 3);
      }
      if (length + mostBytes(end - written) > block.length) {
        block = Arrays.copyOf(block, length + mostBytes(to - written));
      }
      int match = end - at - MIN_MATCH;
      length = putLiterals(plain, written, at, match, block, length);
      DISTANCE.set(block, length, (char) distance);
      length = putRest(match, block, length + Character.BYTES);
      written = end;
      at = end;
    }
    return new Part(from, written, ByteBuffer.wrap(block, 0, length));
  }

  /**
   * Makes one block of the bytes between two positions, from the parts of its stretches. The bytes
   * after a part's last match join the first literals of the next.
   */
  static ByteBuffer join(byte[] plain, int from, int to, List<Part> parts) {
    int unmatched = to - from;
    int room = 0;
    for (Part part : parts) {
      unmatched -= part.to() - part.from();
      room += mostBytes(part.sequences().limit());
    }
    byte[] block = new byte[room + mostBytes(unmatched)];
    int length = 0;
    int written = from;
    for (Part part : parts) {
      byte[] sequences = part.sequences().array();
      int end = part.sequences().limit();
      if (end > 0) {
        int literals = (sequences[0] & FULL_BYTE) >> 4;
        literals += literals == FULL_HALF ? (int) rest(sequences, 1, end) : 0;
        int matchAt = 1 + (literals < FULL_HALF ? 0 : restBytes(literals)) + literals;
        int match = sequences[0] & FULL_HALF;
        length = putLiterals(plain, written, part.from() + literals, match, block, length);
        System.arraycopy(sequences, matchAt, block, length, end - matchAt);
        length += end - matchAt;
        written = part.to();
      }
    }
    return ByteBuffer.wrap(block, 0, putLiterals(plain, written, to, 0, block, length));
  }

  /** Room enough for the sequences of so many plain bytes. */
  private static int mostBytes(int plainBytes) {
    return plainBytes + (plainBytes >> 7) + SHORT_BYTES;
  }

  /** Begins a sequence. Returns where its literals end in the block. */
  private static int putLiterals(byte[] plain, int from, int to, int match, byte[] block, int at) {
    int count = to - from;
    block[at] = (byte) (Math.min(count, FULL_HALF) << 4 | Math.min(match, FULL_HALF));
    int literalsAt = putRest(count, block, at + 1);
    copy(plain, from, block, literalsAt, count);
    return literalsAt + count;
  }

  /** Writes what a half cannot hold of a number. Returns where that ends. */
  private static int putRest(int number, byte[] block, int from) {
    int at = from;
    int rest = number - FULL_HALF;
    for (; rest >= FULL_BYTE; rest -= FULL_BYTE) {
      block[at++] = (byte) FULL_BYTE;
    }
    block[at] = (byte) rest;
    // A negative rest takes no byte. The processor could not predict a branch for that.
    return at + 1 + (rest >> (Integer.SIZE - 1));
  }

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
      WORD.set(target, to + i, word(source, from + i));
    }
  }

  private static long word(byte[] bytes, int at) {
    return (long) WORD.get(bytes, at);
  }
}
