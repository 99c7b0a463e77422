package io.raftlog.rocksdb.internal.index;

import static io.raftlog.rocksdb.internal.index.LocationCache.PAGE_BYTES;
import static io.raftlog.rocksdb.internal.index.LocationCache.PAGE_ENTRIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** Tests which entries the cache of locations holds. Every entry has ten bytes. */
class LocationCacheTest {
  private final LocationCache cache = new LocationCache(3L * PAGE_BYTES);
  private Database database;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    NativeLibrary.load();
    StorageSettings settings = new StorageSettings(directory, false, 1 << 20, 1 << 20, 256);
    Path rocks = Files.createDirectory(directory.resolve("rocksdb"));
    try (DatabaseOptions options = new DatabaseOptions(settings)) {
      Database.create(rocks, options, new byte[16]);
    }
    database = Database.open(rocks, new DatabaseOptions(settings));
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void store(int log, int entries, int recordsPerEntry) throws Exception {
    try (WriteBatch batch = new WriteBatch()) {
      for (long index = 1; index <= entries; index++) {
        ByteBuffer location = ByteBuffer.allocate(EntryLocation.BYTES);
        location(log, index).encode(location);
        batch.put(database.entries().handle(), Layout.key(log, index), location.array());
        batch.put(
            database.offsets().handle(),
            Layout.key(log, (index - 1) * recordsPerEntry),
            ByteBuffer.allocate(12).putLong(index).putInt(recordsPerEntry).array());
      }
      database.apply(batch);
    }
  }

  private static EntryLocation location(int log, long index) {
    return new EntryLocation(log, index * 10, 10, 0);
  }

  private long[] cachedIndexes(int log) {
    return LongStream.rangeClosed(1, 10 * PAGE_ENTRIES)
        .filter(index -> !cache.locations(log, index, 0).isEmpty())
        .toArray();
  }

  @Test
  void shouldServeOnlyTheLoadedPageOfTheLoadedLog() throws Exception {
    store(1, 400, 2);
    store(2, 400, 2);

    cache.load(database, 1, 200, 399);

    assertThat(cachedIndexes(1)).hasSize(PAGE_ENTRIES).startsWith(129).endsWith(256);
    assertThat(cachedIndexes(2)).isEmpty();
    assertThat(LongStream.of(255, 256, 257, 258, 511, 512).map(offset -> cache.indexOf(1, offset)))
        .containsExactly(0L, 129L, 129L, 130L, 256L, 0L);
    assertThat(cache.indexOf(2, 300)).isZero();
    assertThat(cache.locations(1, 200, 29)).containsExactly(location(1, 200), location(1, 201));
    assertThat(cache.locations(1, 256, 20)).as("a read beyond the page").isEmpty();
  }

  @Test
  void shouldNotCacheAnIncompletePage() throws Exception {
    store(1, PAGE_ENTRIES - 1, 1);
    store(2, PAGE_ENTRIES, 1);

    cache.load(database, 1, 1, 0);

    assertThat(cachedIndexes(1)).isEmpty();
  }

  @Test
  void shouldNotCacheAPageWhoseOffsetsOverflow() throws Exception {
    store(1, PAGE_ENTRIES, (1 << 25) + 1);

    cache.load(database, 1, 1, 0);

    assertThat(cachedIndexes(1)).isEmpty();
  }

  @Test
  void shouldEvictAPageWhenItIsFull() throws Exception {
    store(1, 10 * PAGE_ENTRIES, 1);

    for (long index = 10 * PAGE_ENTRIES; index > 0; index -= PAGE_ENTRIES) {
      cache.load(database, 1, index, index - 1);
      assertThat(cache.indexOf(1, index - 1)).isEqualTo(index);
    }

    assertThat(cachedIndexes(1)).hasSize(3 * PAGE_ENTRIES);
  }

  @Test
  void shouldInvalidateOnlyThePagesThatOverlapARange() throws Exception {
    store(1, 3 * PAGE_ENTRIES, 1);
    LongStream.of(1, 129, 257).forEach(index -> cache.load(database, 1, index, index - 1));

    cache.invalidate(2, 0, Long.MAX_VALUE);
    cache.invalidate(1, 256, 257);

    assertThat(cachedIndexes(1)).hasSize(2 * PAGE_ENTRIES).contains(128, 257).doesNotContain(129);
  }
}
