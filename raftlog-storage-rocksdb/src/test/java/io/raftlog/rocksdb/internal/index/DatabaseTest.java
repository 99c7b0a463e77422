package io.raftlog.rocksdb.internal.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.TestLog;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * Tests the RocksDB behavior that the write-ahead log relies on: which records are reported as
 * flushed, and which survive a restart.
 */
class DatabaseTest {
  @TempDir Path directory;
  private StorageSettings settings;

  @BeforeAll
  static void loadLibrary() {
    NativeLibrary.load();
  }

  @BeforeEach
  void create() throws Exception {
    settings = new StorageSettings(directory, false, 1 << 20, 1 << 20, 256);
    Files.createDirectory(rocks());
    try (DatabaseOptions options = new DatabaseOptions(settings)) {
      Database.create(rocks(), options, new byte[16]);
    }
  }

  private Path rocks() {
    return directory.resolve("rocksdb");
  }

  private Database open() throws RocksDBException {
    return Database.open(rocks(), new DatabaseOptions(settings));
  }

  /**
   * Indexes one entry and its offset, using {@code number} as both the entry index and the
   * write-ahead log record number.
   */
  private static void apply(Database database, Batch batch, long number, int bytes)
      throws IOException, RocksDBException {
    batch.putEntry(
        database.entries(), 1, number, TestLog.entry(number, 1, new byte[bytes]).bytes());
    batch.putExtent(database.offsets(), 1, number - 1, number, 1);
    database.apply(batch.batch(), number);
    batch.clear();
  }

  private static long last(Database database, Family family) throws RocksDBException {
    try (var iterator = database.iterator(family)) {
      iterator.seekToLast();
      iterator.status();
      return iterator.isValid() ? Layout.numberOf(iterator.key()) : 0;
    }
  }

  @Test
  void shouldCloseTheOptionsWhenTheDatabaseCannotBeOpened() {
    DatabaseOptions options = new DatabaseOptions(settings);

    assertThatThrownBy(() -> Database.open(directory.resolve("missing"), options))
        .isInstanceOf(RocksDBException.class);

    assertThat(options.database().isOwningHandle()).isFalse();
  }

  @Test
  void shouldShowDeferredKeysInAViewAndWriteThemBeforeTheNextChange() throws Exception {
    try (Database database = open();
        Batch batch = new Batch()) {
      batch.putExtent(database.offsets(), 1, 0, 1, 1);
      batch.putExtent(database.offsets(), 2, 7, 1, 1);
      database.defer(batch, 1);
      batch.clear();
      assertThat(database.appliedRecord()).isZero();
      try (Database.View view = database.view(database.offsets(), 2)) {
        assertThat(view.pending()).extracting(KeyValue::key).containsExactly(Layout.key(2, 7));
      }

      batch.delete(database.offsets(), Layout.key(2, 7));
      database.apply(batch.batch(), 2);

      try (Database.View view = database.view(database.offsets(), 2)) {
        assertThat(view.pending()).isEmpty();
        view.stored().seekToLast();
        assertThat(view.stored().key()).isEqualTo(Layout.key(1, 0));
      }
    }
  }

  @Test
  void shouldWriteDeferredKeysWhenThereAreMany() throws Exception {
    try (Database database = open();
        Batch batch = new Batch()) {
      for (int number = 1; number <= 1_500; number++) {
        batch.putExtent(database.offsets(), 1, number, number, 1);
        database.defer(batch, number);
        batch.clear();
      }

      assertThat(database.appliedRecord()).isEqualTo(1_024);
      assertThat(last(database, database.offsets())).isEqualTo(1_024);
    }
  }

  @Test
  void shouldReportARecordAsPersistedOnlyWhenItIsInATable() throws Exception {
    try (Database database = open();
        Batch batch = new Batch()) {
      assertThat(database.appliedRecord()).isZero();
      apply(database, batch, 1, 100);

      assertThat(database.appliedRecord()).isEqualTo(1);
      assertThat(database.persistedRecord()).isZero();

      database.flush();
      Awaitility.await().until(() -> database.persistedRecord() == 1);
      apply(database, batch, 2, 100);

      assertThat(database.appliedRecord()).isEqualTo(2);
      assertThat(database.persistedRecord()).isEqualTo(1);
    }
    try (Database database = open()) {
      assertThat(database.appliedRecord()).isEqualTo(1);
      assertThat(last(database, database.entries())).isEqualTo(1);
    }
  }

  @Test
  void shouldWriteTablesInTheFormatThatOlderVersionsOfRocksDbRead() throws Exception {
    try (Database database = open();
        Batch batch = new Batch()) {
      apply(database, batch, 1, 100);
      database.flush();
      Awaitility.await().until(() -> database.persistedRecord() == 1);
    }

    try (Stream<Path> files = Files.list(rocks())) {
      assertThat(files.filter(file -> file.toString().endsWith(".sst")))
          .isNotEmpty()
          .allSatisfy(
              file -> {
                // A table ends with its format version and a magic number of 8 bytes.
                ByteBuffer table =
                    ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
                assertThat(table.getInt(table.limit() - 12)).isEqualTo(6);
              });
    }
  }

  /**
   * Write-ahead log records identify column families by these codes, so the codes must not change.
   */
  @Test
  void shouldKeepTheColumnFamilyCodes() throws Exception {
    assertThat(Layout.FAMILIES).containsExactly("default", "entries", "offsets");
    try (Database database = open()) {
      for (byte code = 0; code < Layout.FAMILIES.size(); code++) {
        Family family = database.family(code);
        assertThat(family.code()).isEqualTo(code);
        assertThat(new String(family.handle().getName(), StandardCharsets.US_ASCII))
            .isEqualTo(Layout.FAMILIES.get(code));
      }
    }
  }

  @Test
  void shouldFlushAllColumnFamiliesAtomically() throws Exception {
    for (int bytes : List.of(10, 3_000, 100_000)) {
      long before;
      try (Database database = open();
          Batch batch = new Batch()) {
        before = database.appliedRecord();
        // when RocksDB flushes automatically each time a column family's memtable is full
        for (long number = before + 1; number <= before + 8_000_000 / (bytes + 400); number++) {
          apply(database, batch, number, bytes);
        }
      }
      try (Database database = open()) {
        long applied = database.appliedRecord();
        assertThat(applied).isGreaterThanOrEqualTo(before);
        assertThat(last(database, database.entries())).isEqualTo(applied);
        assertThat(last(database, database.offsets())).isEqualTo(Math.max(0, applied - 1));
      }
    }
  }
}
