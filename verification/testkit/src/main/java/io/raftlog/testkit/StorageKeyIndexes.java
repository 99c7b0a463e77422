package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.testkit.internal.TestThreads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The {@link StorageContract} tests of {@link KeyIndex}. They are skipped for a storage without key
 * indexes.
 */
abstract class StorageKeyIndexes extends StorageRecovery {
  private static final UUID FORMATION = new UUID(1, 2);

  /** The number of labels that get rows. The label with this number never does. */
  private static final int LABELS = 8;

  /** The offset of the first row. The rows' offsets cross the limit of 32 bits. */
  private static final long FIRST = (1L << Integer.SIZE) - 300;

  private static final int BATCH = 1_000;

  @Test
  void shouldFindTheOffsetsOfEachLabel() {
    // given
    KeyIndex index = index(opened(newPlace()), LOG);
    assertEmpty(index);

    for (int batch = 1; batch <= 3; batch++) {
      // when
      addBatch(index);

      // then
      assertThat(index.endOffset()).isEqualTo(FIRST + (long) batch * BATCH);
      assertRows(index);
    }
  }

  @Test
  void shouldAdvanceAKeyIndexWithoutRows() {
    KeyIndex index = index(opened(newPlace()), LOG);

    index.add(List.of(new KeyIndex.Row(label(0), 0)), 1, 5);
    index.add(List.of(), 9, Long.MIN_VALUE);

    assertThat(index.endOffset()).isEqualTo(9);
    assertThat(index.endChecksum()).isEqualTo(Long.MIN_VALUE);
    assertThat(index.last(label(0), 0)).isEqualTo(-1);
    assertThat(index.last(label(0), 9)).isZero();
  }

  @Test
  void shouldTrimOnlyTheRowsBeforeTheStartOffset() {
    // given
    KeyIndex index = index(opened(newPlace()), LOG);
    for (int batch = 0; batch < 10; batch++) {
      addBatch(index);
    }

    // when: the start offset rises again before the first trim has finished
    boolean unused = index.trim(FIRST + BATCH);
    assertThat(index.startOffset()).isEqualTo(FIRST + BATCH);
    addBatch(index);
    assertRows(index);
    trimFully(index, FIRST + 5 * BATCH);

    // then
    assertThat(index.startOffset()).isEqualTo(FIRST + 5 * BATCH);
    assertThat(index.endOffset()).isEqualTo(FIRST + 11 * BATCH);
    assertRows(index);
    for (int label = 0; label < LABELS; label++) {
      assertThat(index.last(label(label), index.startOffset())).isEqualTo(-1);
    }

    // when, then: a trim beyond the end moves the end
    trimFully(index, FIRST + 20 * BATCH);
    assertThat(index.endOffset()).isEqualTo(FIRST + 20 * BATCH);
    addBatch(index);
    assertRows(index);
  }

  private static void trimFully(KeyIndex index, long startOffset) {
    for (int calls = 0; index.trim(startOffset); calls++) {
      assertThat(calls).as("calls of trim that returned true").isLessThan(100_000);
    }
  }

  @Test
  void shouldReopenAKeyIndexWithAllRowsBeforeItsEndOffset() {
    // given
    Path place = newPlace();
    for (int start = 0; start < 4; start++) {
      try (NodeStorage storage = opened(place)) {
        // when
        KeyIndex index = index(storage, LOG);

        // then: the index may have lost its latest calls, but no part of one
        assertRows(index);
        addBatch(index);
        boolean unused = index.trim(FIRST + 10);
      }
    }
  }

  @Test
  void shouldReplaceTheKeyIndexOfAnotherFormation() {
    // given
    Path place = newPlace();
    try (NodeStorage storage = opened(place)) {
      addBatch(index(storage, LOG));
    }

    // when
    KeyIndex index = opened(place).openKeyIndex(LOG, new UUID(1, 3)).orElseThrow();

    // then
    assertEmpty(index);
  }

  @Test
  void shouldDropOneKeyIndexWhetherItIsOpenOrNot() {
    // given
    Path place = newPlace();
    List<String> names = List.of("Orders", ".", "..", "X".repeat(64), LOG);
    try (NodeStorage storage = opened(place)) {
      storage.dropKeyIndex("unknown");
      List<KeyIndex> indexes = new ArrayList<>();
      for (String name : names) {
        KeyIndex index = index(storage, name);
        assertEmpty(index);
        addBatch(index);
        indexes.add(index);
      }

      // when
      storage.dropKeyIndex(LOG);

      // then
      indexes.subList(0, names.size() - 1).forEach(StorageKeyIndexes::assertRows);
      assertEmpty(index(storage, LOG));
    }

    // when, then
    NodeStorage again = opened(place);
    again.dropKeyIndex("Orders");
    assertEmpty(index(again, "Orders"));
  }

  @Test
  void shouldThrowFromAKeyIndexThatIsDroppedOrClosedDuringItsUse() throws InterruptedException {
    for (int round = 0; round < 6; round++) {
      // given
      NodeStorage storage = opened(newPlace());
      KeyIndex index = index(storage, LOG);
      CountDownLatch using = new CountDownLatch(1);
      TestThreads user = new TestThreads();
      user.start(() -> useUntilItThrows(index, using));
      using.await();

      // when
      if (round % 2 == 0) {
        storage.dropKeyIndex(LOG);
      } else {
        storage.close();
      }

      // then
      user.join();
      List<Consumer<KeyIndex>> calls =
          List.of(
              KeyIndex::startOffset,
              KeyIndex::endOffset,
              KeyIndex::endChecksum,
              dropped -> dropped.last(label(0), 0),
              dropped -> dropped.list(label(0), 0, 0, 1),
              dropped -> dropped.add(List.of(), Long.MAX_VALUE, 0),
              dropped -> dropped.trim(FIRST));
      for (Consumer<KeyIndex> call : calls) {
        assertThatThrownBy(() -> call.accept(index)).isInstanceOf(StorageException.class);
      }
      storage.close();
    }
  }

  private static void useUntilItThrows(KeyIndex index, CountDownLatch using) {
    try {
      for (int batch = 0; batch < 20; batch++) {
        addBatch(index);
        using.countDown();
        assertRows(index);
      }
    } catch (StorageException closed) {
      // Expected.
    } finally {
      using.countDown();
    }
  }

  private static KeyIndex index(NodeStorage storage, String logId) {
    Optional<KeyIndex> index = storage.openKeyIndex(logId, FORMATION);
    assumeTrue(index.isPresent(), "the storage has no key indexes");
    return index.orElseThrow();
  }

  /** Labels include the lowest and the highest value, and pairs differ only in the last byte. */
  private static byte[] label(int number) {
    byte[] label = new byte[KeyIndex.LABEL_BYTES];
    Arrays.fill(label, (byte) (number / 2 * 0x55));
    label[label.length - 1] ^= (byte) (number % 2);
    return label;
  }

  private static int labelOf(long offset) {
    return (int) (((offset * 0x9e3779b97f4a7c15L) >>> 32) & 0xffff) % LABELS;
  }

  private static void addBatch(KeyIndex index) {
    long from = Math.max(FIRST, index.endOffset());
    long to = from + BATCH;
    index.add(
        LongStream.range(from, to)
            .mapToObj(at -> new KeyIndex.Row(label(labelOf(at)), at))
            .toList(),
        to,
        -to);
  }

  private static void assertEmpty(KeyIndex index) {
    assertThat(List.of(index.startOffset(), index.endOffset(), index.endChecksum()))
        .containsOnly(0L);
    for (int label = 0; label < LABELS; label++) {
      assertThat(index.last(label(label), Long.MAX_VALUE)).isEqualTo(-1);
      assertThat(index.list(label(label), 0, Long.MAX_VALUE, 10)).isEmpty();
    }
  }

  /** Checks that the index has the rows of {@link #addBatch} from its start to its end. */
  private static void assertRows(KeyIndex index) {
    long start = Math.max(FIRST, index.startOffset());
    long end = index.endOffset();
    if (end == 0) {
      assertEmpty(index);
      return;
    }
    assertThat(index.endChecksum()).isEqualTo(-end);
    Random random = new Random(end);
    for (int number = 0; number <= LABELS; number++) {
      byte[] label = label(number);
      long[] all = offsetsOf(number, start, end);
      assertThat(index.list(label, start, end, Integer.MAX_VALUE)).isEqualTo(all);
      for (int i = 0; i < 20; i++) {
        long from = random.nextLong(start, end);
        long to = Math.min(end, from + random.nextInt(100));
        int max = 1 + random.nextInt(20);
        assertThat(index.list(label, from, to, max))
            .isEqualTo(Arrays.stream(offsetsOf(number, from, to)).limit(max).toArray());
        // Rows before the start offset may still exist.
        long last = index.last(label, to);
        assertThat(last < start ? -1 : last)
            .isEqualTo(Arrays.stream(all).filter(offset -> offset < to).max().orElse(-1));
      }
    }
  }

  private static long[] offsetsOf(int label, long from, long to) {
    return LongStream.range(from, to).filter(offset -> labelOf(offset) == label).toArray();
  }
}
