package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Test;

/** Earlier builds write and read their blocks with lz4-java, so that library is the judge. */
class Lz4BlockTest {
  private static final LZ4Factory LIBRARY = LZ4Factory.safeInstance();
  private static final int MARGIN = 40;

  private final SplittableRandom random = new SplittableRandom(2);

  /** Has matches and literals of all lengths and distances, also longer than a stretch. */
  private byte[] someBytes(int length) {
    byte[] bytes = new byte[length];
    int longest = random.nextInt(2, 20);
    for (int at = 0; at < length; ) {
      int back = random.nextInt(Math.min(at, 1 << random.nextInt(18)) + 1);
      int end = Math.min(length, at + 1 + random.nextInt(1 << random.nextInt(longest)));
      for (; at < end; at++) {
        bytes[at] = back % 5 == 0 ? (byte) random.nextInt() : bytes[at - back];
      }
    }
    return bytes;
  }

  /** Compresses from the middle of an array, whose other bytes would match too. */
  private static byte[] compress(byte[] plain, Executor helper) {
    byte[] within = new byte[plain.length + 2 * MARGIN];
    System.arraycopy(plain, 0, within, 0, Math.min(MARGIN, plain.length));
    System.arraycopy(plain, 0, within, MARGIN, plain.length);
    return SampleEntries.bytes(
        SharedCompression.compress(within, MARGIN, MARGIN + plain.length, helper));
  }

  private static void assertInflates(byte[] block, byte[] plain) {
    byte[] inflated = new byte[plain.length];
    assertThat(Lz4Block.tryInflate(block, 0, block.length, inflated)).isTrue();
    assertThat(Arrays.mismatch(inflated, plain)).isEqualTo(-1);
  }

  @Test
  void shouldAgreeWithTheLibraryInBothDirections() {
    for (int i = 1; i < 1_000; i++) {
      byte[] plain = someBytes(i < 300 ? i : 1 + random.nextInt(1 << random.nextInt(8, 21)));

      byte[] block = compress(plain, Runnable::run);

      byte[] ofLibrary = LIBRARY.safeDecompressor().decompress(block, plain.length);
      assertThat(Arrays.mismatch(ofLibrary, plain)).isEqualTo(-1);
      assertInflates(block, plain);
      assertInflates(LIBRARY.fastCompressor().compress(plain), plain);
    }
  }

  @Test
  void shouldWriteTheSameBlockWhicheverThreadDoesTheWork() {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    Executor busy = task -> {};
    Executor full =
        task -> {
          throw new RejectedExecutionException();
        };
    try {
      for (int i = 0; i < 20; i++) {
        byte[] plain = someBytes(1 << 20);
        byte[] expected = compress(plain, Runnable::run);

        for (Executor helper : List.of(thread, busy, full)) {
          assertThat(Arrays.mismatch(compress(plain, helper), expected)).isEqualTo(-1);
        }
      }
    } finally {
      thread.shutdown();
    }
  }

  @Test
  void shouldKeepTheBytesOfAStretchThatWasNotCompressed() {
    byte[] plain = new byte[3_000];
    List<Lz4Block.Part> parts =
        List.of(
            Lz4Block.compress(plain, 0, 1_000),
            Lz4Block.Part.WITHOUT_MATCHES,
            Lz4Block.compress(plain, 2_000, 3_000));

    assertInflates(SampleEntries.bytes(Lz4Block.join(plain, 0, plain.length, parts)), plain);
  }

  @Test
  void shouldRefuseABlockThatIsCutOrHasAnotherLength() {
    byte[] plain = someBytes(2_000);
    byte[] block = compress(plain, Runnable::run);

    for (int end = 0; end < block.length; end++) {
      assertThat(Lz4Block.tryInflate(block, 0, end, new byte[plain.length])).isFalse();
    }
    assertThat(Lz4Block.tryInflate(block, 0, block.length, new byte[plain.length - 1])).isFalse();
    assertThat(Lz4Block.tryInflate(block, 0, block.length, new byte[plain.length + 1])).isFalse();
  }

  @Test
  void shouldRefuseALengthThatAnIntCannotHold() {
    byte[] block = new byte[9 << 20];
    Arrays.fill(block, (byte) 255);

    assertThat(Lz4Block.tryInflate(block, 0, block.length, new byte[100])).isFalse();
  }
}
