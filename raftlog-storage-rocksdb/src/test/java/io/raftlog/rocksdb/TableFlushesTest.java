package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.DatabaseOptions;
import io.raftlog.rocksdb.internal.index.Layout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

class TableFlushesTest {
  /**
   * Simulates a write in each second that {@code writes} accepts, and returns the seconds in which
   * RocksDB is flushed.
   */
  private static List<Integer> flushes(int seconds, IntPredicate writes) {
    TableFlushes flushes = new TableFlushes(0);
    List<Integer> flushed = new ArrayList<>();
    long applied = 0;
    long persisted = 0;
    for (int second = 0; second < seconds; second++) {
      applied += writes.test(second) ? 1 : 0;
      if (flushes.isDue(applied, persisted, TimeUnit.SECONDS.toNanos(second))) {
        flushes.onFlushStarted(TimeUnit.SECONDS.toNanos(second));
        flushed.add(second);
        persisted = applied;
      }
    }
    return flushed;
  }

  @Test
  void shouldFlushOnceWhenWritesPause() {
    assertThat(flushes(200, second -> second < 5)).containsExactly(5);
  }

  @Test
  void shouldFlushTwiceAMinuteUnderLoad() {
    assertThat(flushes(100, second -> true)).containsExactly(30, 61, 92);
  }

  @Test
  void shouldFlushTwiceAMinuteWhenWritesPauseAllTheTime() {
    assertThat(flushes(100, second -> second % 2 == 0)).containsExactly(1, 3, 5, 7, 31, 61, 91);
  }

  @Test
  void shouldNotAccumulateOneSstFilePerFlush(@TempDir Path temp) throws Exception {
    try (RocksDbStorage node = RocksDbStorage.at(temp)) {
      node.open("c", CrashImage.NODE);
    }
    StorageSettings settings =
        new StorageSettings(
            temp, false, 1 << 20, 1 << 20, RocksDbStorage.Builder.DEFAULT_MAX_OPEN_FILES);
    Path rocks = temp.resolve("rocksdb");
    try (Database database = Database.open(rocks, new DatabaseOptions(settings))) {
      for (long record = 1; record <= 24; record++) {
        long number = record;
        try (WriteBatch batch = new WriteBatch()) {
          batch.put(database.entries().handle(), Layout.key(1, number), new byte[20]);
          batch.put(database.offsets().handle(), Layout.key(1, number), new byte[12]);
          database.apply(batch, number);
        }
        await().pollInterval(Duration.ofMillis(2)).until(database::maybeFlushSmall);
        await()
            .pollInterval(Duration.ofMillis(2))
            .until(() -> database.persistedRecord() == number);
      }

      await()
          .untilAsserted(
              () ->
                  assertThat(rocks.toFile().list((folder, name) -> name.endsWith(".sst")))
                      .hasSizeLessThan(16));
    }
  }
}
