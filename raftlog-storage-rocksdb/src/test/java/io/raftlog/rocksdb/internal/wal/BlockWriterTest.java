package io.raftlog.rocksdb.internal.wal;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.nio.file.ExtendedOpenOption;
import io.raftlog.rocksdb.DiskTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Appends to files of random lengths, and verifies them with ordinary buffered reads. */
@Tag("jdk")
@Tag("slow")
class BlockWriterTest {
  @TempDir Path temp;

  private static byte[] random(Random random, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(random.nextLong()).nextBytes(bytes);
    return bytes;
  }

  @Test
  void shouldAppendAtAnyFilePosition() throws IOException {
    appendToFilesIn(temp);
  }

  @Test
  void shouldAppendOnAFileSystemWithoutDirectIo() throws Exception {
    boolean isMounted = DiskTest.run("mount", "-t", "ramfs", "ramfs", temp.toString());
    assumeThat(isMounted).as("a ramfs can be mounted (root only)").isTrue();
    try {
      Path file = Files.createFile(temp.resolve("file"));
      assertThatThrownBy(() -> FileChannel.open(file, WRITE, ExtendedOpenOption.DIRECT).close())
          .isInstanceOfAny(IOException.class, UnsupportedOperationException.class);
      appendToFilesIn(temp);
    } finally {
      DiskTest.run("umount", temp.toString());
    }
  }

  /**
   * Returns a random length that is small, possibly larger than the writer's buffer, or close to
   * the buffer's boundary.
   */
  private static int length(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> random.nextInt(300_000);
      case 1 -> BlockWriter.BUFFER_BYTES - 4096 + 2048 * random.nextInt(5);
      default -> random.nextInt(100);
    };
  }

  /**
   * Appends at random positions. Each file must then contain its old bytes up to that position, the
   * appended bytes, and zero padding.
   */
  private static void appendToFilesIn(Path directory) throws IOException {
    Random random = new Random(1);
    byte[] expected = new byte[14_000_000];
    try (BlockWriter writer = new BlockWriter()) {
      for (int round = 0; round < 100; round++) {
        Path file = directory.resolve("file" + round % 3);
        byte[] old = random(random, random.nextInt(10_000));
        Files.write(file, old);
        int end = random.nextBoolean() ? 0 : random.nextInt(old.length + 1);
        System.arraycopy(old, 0, expected, 0, end);
        writer.open(file, end);
        for (int write = 0; write < 4; write++) {
          int pieces = random.nextInt(4);
          for (int i = 0; i < pieces; i++) {
            byte[] piece = random(random, length(random));
            writer.put(ByteBuffer.wrap(piece));
            System.arraycopy(piece, 0, expected, end, piece.length);
            end += piece.length;
          }
          long written = writer.write(random.nextInt(100_000));
          writer.sync();

          byte[] bytes = Files.readAllBytes(file);
          assertThat(written).as("round %s", round).isBetween((long) end, (long) bytes.length);
          assertThat(Arrays.mismatch(bytes, 0, end, expected, 0, end))
              .as("round %s", round)
              .isEqualTo(-1);
          byte[] padding = Arrays.copyOfRange(bytes, end, (int) written);
          assertThat(Arrays.mismatch(padding, new byte[padding.length])).isEqualTo(-1);
        }
      }
    }
  }
}
