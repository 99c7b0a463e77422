package io.raftlog.rocksdb.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.NativeLibrary;
import io.raftlog.spi.KeyIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests key indexes that are too large for their write buffers and their cache. */
@Tag("slow")
class KeyIndexesTest {
  private static final UUID FORMATION = new UUID(1, 2);
  private static final int BATCH = 4_096;

  @TempDir Path directory;

  @Test
  void shouldFlushAnIdleIndexWhenAllBuffersTogetherAreTooLarge() throws IOException {
    try (KeyIndexes indexes = indexes()) {
      add(indexes.open("idle", FORMATION), KeyIndexes.MAX_BUFFERED_ROWS - BATCH, 100);
      assertThat(indexes.bufferedRows()).isGreaterThan(KeyIndexes.MAX_BUFFERED_ROWS - BATCH);

      add(indexes.open("busy", FORMATION), 2 * BATCH, 100);

      assertThat(indexes.bufferedRows()).isBetween(2L * BATCH, 3L * BATCH);
    }
  }

  /**
   * RocksDB's reverse seeks must work with partitioned prefix filters, also for a label at the
   * boundary of a partition. So every label is looked up, with limits before and after its rows.
   */
  @Test
  void shouldFindEveryLabelInTablesOfSeveralLevels() throws IOException {
    int labels = 20_000;
    for (int table = 0; table < 6; table++) {
      try (KeyIndexes indexes = indexes()) {
        add(indexes.open("orders", FORMATION), labels, labels);
      }
    }

    try (KeyIndexes indexes = indexes()) {
      KeyIndex index = indexes.open("orders", FORMATION);
      add(index, labels, labels);
      for (int number = 0; number < labels; number++) {
        long first = number;
        long[] offsets = LongStream.range(0, 7).map(i -> first + i * labels).toArray();
        byte[] label = label(number);
        assertThat(index.list(label, 0, Long.MAX_VALUE, 10)).isEqualTo(offsets);
        assertThat(index.last(label, first)).isEqualTo(-1);
        for (long offset : offsets) {
          assertThat(index.last(label, offset + labels)).isEqualTo(offset);
        }
        assertThat(index.last(label(labels + number), Long.MAX_VALUE)).isEqualTo(-1);
      }
    }
  }

  private static void add(KeyIndex index, long rows, int labels) {
    long end = index.endOffset() + rows;
    while (index.endOffset() < end) {
      long to = Math.min(end, index.endOffset() + BATCH);
      index.add(
          LongStream.range(index.endOffset(), to)
              .mapToObj(offset -> new KeyIndex.Row(label(offset % labels), offset))
              .toList(),
          to,
          0);
    }
  }

  private static byte[] label(long number) {
    return ByteBuffer.allocate(KeyIndex.LABEL_BYTES).putLong(number * 0x9e3779b97f4a7c15L).array();
  }

  private KeyIndexes indexes() throws IOException {
    NativeLibrary.load();
    return new KeyIndexes(
        "n1", new StorageSettings(directory, false, 1 << 20, 8 << 20, 16), directory);
  }
}
