package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.replica.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressedEntryTest {
  private static final int UNCOMPRESSED_LENGTH = 56;
  private static final int OUTLINE_LENGTH = 60;

  private final ByteBuffer plain = SampleEntries.repetitiveRecords();
  private final EntryHeader header = EntryLayout.header(plain);
  private final ByteBuffer compressed = SampleEntries.compressed(plain);

  @Test
  void shouldHaveEveryRunAndChecksumInTheOutline() {
    RunCursor outline = CompressedEntry.outline(compressed);

    for (RunCursor run = new RunCursor(plain); run.nextRun(); ) {
      assertThat(outline.nextRun()).isTrue();
      assertThat(outline.crcs()).isEqualTo(run.crcs());
      assertThat(outline.producer()).isEqualTo(run.producer());
      assertThat(outline.firstSequence()).isEqualTo(run.firstSequence());
      assertThat(outline.registration()).isEqualTo(run.registration());
      if (run.count() == 0) {
        assertThat(outline.control()).isEqualTo(run.control());
      }
    }
    assertThat(outline.nextRun()).isFalse();
  }

  @Test
  void shouldDecompressFromAnyKindOfBuffer() {
    ByteBuffer within = ByteBuffer.allocate(compressed.limit() + 9);
    within.put(4, compressed, 0, compressed.limit()).position(4);
    ByteBuffer direct = ByteBuffer.allocateDirect(compressed.limit());
    direct.put(0, compressed, 0, compressed.limit());

    for (ByteBuffer bytes : new ByteBuffer[] {within, direct, compressed.asReadOnlyBuffer()}) {
      assertThat(LogEntry.parse(bytes).checkBody().decompressed().bytes()).isEqualTo(plain);
    }
  }

  @Test
  void shouldCompressIdenticallyForEverySizeLimitThatFits() {
    for (int limit = 0; limit < plain.limit(); limit++) {
      ByteBuffer entry = CompressedEntry.tryCompress(header, plain, limit);

      assertThat(entry).isEqualTo(limit < compressed.limit() ? null : compressed);
    }
  }

  @Test
  void shouldDecompressTheLongestEntryThatShrinksMost() {
    int overhead = SampleEntries.single(new byte[0]).limit();
    ByteBuffer longest =
        SampleEntries.single(new byte[CompressedEntry.MAX_UNCOMPRESSED_BYTES - overhead]);
    ByteBuffer longer =
        SampleEntries.single(new byte[CompressedEntry.MAX_UNCOMPRESSED_BYTES - overhead + 1]);

    ByteBuffer decompressed =
        LogEntry.parse(SampleEntries.compressed(longest)).decompressed().bytes();

    assertThat(decompressed.mismatch(longest)).isEqualTo(-1);
    assertThat(CompressedEntry.tryCompress(EntryLayout.header(longer), longer, 1 << 20)).isNull();
  }

  @Test
  void shouldFindEveryFlippedBitWithoutDecompressing() {
    for (int bit = 0; bit < 8 * compressed.limit(); bit++) {
      ByteBuffer damaged = copy();
      damaged.put(bit / 8, (byte) (damaged.get(bit / 8) ^ (1 << (bit % 8))));

      assertThatThrownBy(() -> LogEntry.parse(damaged)).isInstanceOf(MalformedEntryException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"56,-1", "56,0", "56,1000000", "56,2147483647", "60,-1", "60,2147483647"})
  void shouldRejectAnImpossibleLengthBeforeAllocatingMemory(int at, int length) {
    ByteBuffer entry = resealed(copy().putInt(at, length));

    assertThatThrownBy(() -> LogEntry.parse(entry))
        .isInstanceOf(MalformedEntryException.class)
        .hasMessageContaining("states an outline");
  }

  @Test
  void shouldRejectMoreThanTheLargestBatchEvenFromALongBlock() {
    ByteBuffer entry = ByteBuffer.allocate(1 << 17);
    entry
        .putInt(UNCOMPRESSED_LENGTH, CompressedEntry.MAX_UNCOMPRESSED_BYTES + 1)
        .putInt(OUTLINE_LENGTH, 0);

    assertThatThrownBy(() -> LogEntry.parse(resealed(entry)))
        .isInstanceOf(MalformedEntryException.class);
  }

  /** Simulates a faulty leader, which corrupts an entry before it computes the checksum. */
  @Test
  void shouldNeverDecompressToDifferentBytesEvenIfTheChecksumMatches() {
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      ByteBuffer damaged = copy();
      for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
        damaged.put(random.nextInt(UNCOMPRESSED_LENGTH, damaged.limit()), (byte) random.nextInt());
      }
      try {
        assertThat(LogEntry.parse(resealed(damaged)).checkBody().decompressed().bytes())
            .isEqualTo(plain);
      } catch (MalformedEntryException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(19_000);
  }

  @Test
  void shouldCountDecompressedBytesAndStoreCompressedBytes() {
    LogEntry entry = LogEntry.parse(compressed);

    assertThat(entry.extent().bytes()).isEqualTo(plain.limit());
    assertThat(entry.heapBytes()).isEqualTo(plain.limit() + compressed.limit());
    assertThat(entry.stored().bytes()).isEqualTo(compressed);
    assertThat(entry.record(header.firstOffset()))
        .isEqualTo(LogEntry.parse(plain).record(header.firstOffset()));
  }

  private ByteBuffer copy() {
    return ByteBuffer.wrap(SampleEntries.bytes(compressed));
  }

  private ByteBuffer resealed(ByteBuffer entry) {
    EntryLayout.putHeader(entry, header.withLength(entry.limit()), EntryLayout.COMPRESSED_VERSION);
    return entry;
  }
}
