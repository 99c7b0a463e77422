package io.raftlog.rocksdb.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading entries of various sizes, separated by various gaps, from several files. */
class EntryReaderTest {
  private static final int FILES = 3;
  private static final int[] GAPS = {0, 40, 4 << 10, (4 << 10) + 1, 70_000};
  private static final int[] LENGTHS = {0, 1, 100, 5000, 32 << 10, (32 << 10) + 1, 200_000};

  @TempDir Path temp;
  private WalDirectory directory;
  private final List<EntryLocation> locations = new ArrayList<>();
  private final List<ByteBuffer> entries = new ArrayList<>();

  @BeforeEach
  void write() throws IOException {
    directory = new WalDirectory(temp);
    Random random = new Random(1);
    for (int file = 1; file <= FILES; file++) {
      byte[] bytes = new byte[4_000_000];
      random.nextBytes(bytes);
      Files.write(directory.file(file), bytes);
      int position = 0;
      while (true) {
        position += GAPS[random.nextInt(GAPS.length)];
        int length = LENGTHS[random.nextInt(LENGTHS.length)];
        if (position + length > bytes.length) {
          break;
        }
        ByteBuffer entry = ByteBuffer.wrap(bytes, position, length);
        entries.add(entry);
        locations.add(EntryLocation.of(file, position, entry));
        position += length;
      }
    }
  }

  private List<ByteBuffer> read(int from) {
    try (EntryReader reader = new EntryReader("log orders", directory)) {
      return reader.read(locations.subList(from, locations.size()));
    }
  }

  @Test
  void shouldReadEachEntryAsItWasWritten() {
    assertThat(entries).hasSizeGreaterThan(100);
    assertThat(read(0)).isEqualTo(entries);
  }

  @Test
  void shouldStopAtTheFirstUnreadableEntry() throws IOException {
    int last = locations.size() - 1;
    Path file = directory.file(FILES);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, (int) locations.get(last).position()));

    assertThat(read(0)).isEqualTo(entries.subList(0, last));
    assertThatThrownBy(() -> read(last))
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isCorruption()).isTrue())
        .hasMessageContainingAll("log orders", file.toString());
  }
}
