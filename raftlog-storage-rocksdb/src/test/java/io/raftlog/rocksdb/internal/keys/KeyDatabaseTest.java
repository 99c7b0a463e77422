package io.raftlog.rocksdb.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;

/** Tests the cached rows and the shared iterator of a key index. */
class KeyDatabaseTest {
  private RocksDbStorage storage;
  private KeyDatabase index;

  @BeforeEach
  void open(@TempDir Path directory) {
    storage = RocksDbStorage.builder(directory).build();
    storage.open("cluster", new NodeId("n1"));
    index = (KeyDatabase) storage.openKeyIndex("orders", new UUID(1, 2)).orElseThrow();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private long add(int label) {
    long offset = index.endOffset();
    index.add(List.of(new KeyIndex.Row(label(label), offset)), offset + 1, 0);
    return offset;
  }

  private static byte[] label(int number) {
    return ByteBuffer.allocate(KeyIndex.LABEL_BYTES).putInt(number).array();
  }

  @Test
  void shouldMatchAModelWhileLabelsEvictEachOther() {
    Random random = new Random(1);
    List<Integer> labels = new ArrayList<>();
    for (int number = 0; labels.size() < 20; number++) {
      if ((Arrays.hashCode(label(number)) & (NewestRows.SLOTS - 1)) < 5) {
        labels.add(number);
      }
    }
    labels.add(0);
    Map<Integer, TreeSet<Long>> model = new HashMap<>();
    for (int step = 0; step < 5_000; step++) {
      int label = labels.get(random.nextInt(labels.size()));
      TreeSet<Long> rows = model.computeIfAbsent(label, unused -> new TreeSet<>());
      long end = index.endOffset();
      long limit = random.nextBoolean() ? end : random.nextLong(end + 1);
      int max = 1 + random.nextInt(100);
      switch (random.nextInt(3)) {
        case 0 -> rows.add(add(label));
        case 1 ->
            assertThat(index.last(label(label), limit))
                .isEqualTo(Objects.requireNonNullElse(rows.lower(limit), -1L));
        default ->
            assertThat(index.list(label(label), 0, limit, max))
                .isEqualTo(rows.headSet(limit).stream().limit(max).mapToLong(x -> x).toArray());
      }
      if (step % 500 < 2) {
        index.tryReleaseIdleMemory();
      }
    }
  }

  @Test
  void shouldNotFindARowThatATrimHasDeleted() {
    add(1);
    assertThat(index.list(label(1), 0, 1, 10)).containsExactly(0);

    index.trim(1);

    assertThat(index.last(label(1), 1)).isEqualTo(-1);
    assertThat(index.list(label(1), 0, 1, 10)).isEmpty();
  }

  @Test
  void shouldRejectACachedLookupAfterClose() {
    add(1);
    assertThat(index.list(label(1), 0, 1, 10)).containsExactly(0);

    storage.close();

    assertThatThrownBy(() -> index.last(label(1), 1)).isInstanceOf(StorageException.class);
  }

  /** An iterator that is opened during a flush pins the write buffer. */
  @Test
  void shouldReleaseAFlushedWriteBufferWithoutAnotherWrite() {
    for (int row = 0; row < 20_000; row++) {
      add(row);
    }
    try (FlushOptions inBackground = new FlushOptions().setWaitForFlush(false)) {
      index.flush(inBackground);
    }
    assertThat(index.last(label(1), 2)).isEqualTo(1);

    await().atMost(Duration.ofMinutes(1)).until(() -> index.writeBufferBytes() < 100_000);
  }
}
