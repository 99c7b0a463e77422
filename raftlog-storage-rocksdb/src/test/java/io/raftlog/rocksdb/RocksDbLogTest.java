package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.internal.files.DiskGauge;
import io.raftlog.rocksdb.internal.files.FileDescriptors;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.DatabaseOptions;
import io.raftlog.rocksdb.internal.index.NativeLibrary;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.rocksdb.internal.wal.WalRecovery;
import io.raftlog.rocksdb.internal.wal.WriteAheadLog;
import io.raftlog.spi.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a log reports corruption for an index state that its own writes cannot produce. */
class RocksDbLogTest {
  @TempDir Path directory;

  @BeforeAll
  static void loadLibrary() {
    NativeLibrary.load();
  }

  @Test
  void shouldReportAMissingEntryInTheMiddleOfTheLog() throws Exception {
    // given
    StorageSettings settings = new StorageSettings(directory, false, 1 << 20, 1 << 20, 256);
    Path rocks = Files.createDirectory(directory.resolve("rocksdb"));
    try (DatabaseOptions options = new DatabaseOptions(settings)) {
      Database.create(rocks, options, new byte[16]);
    }
    UUID incarnation = new UUID(1, 2);
    WalDirectory.format(directory.resolve("wal"), incarnation);
    WalDirectory files = new WalDirectory(directory.resolve("wal"));
    try (Database database = Database.open(rocks, new DatabaseOptions(settings));
        WalReplay nothing = new WalReplay(database);
        WriteAheadLog wal = WalRecovery.run("n1", files, incarnation, 1 << 20, 0, 0, nothing);
        Batch batch = new Batch()) {
      batch.begin(wal.fileNumber(), wal.position());
      for (long index : new long[] {1, 2, 4}) {
        batch.putEntry(database.entries(), 1, index, TestLog.text("entry " + index));
      }
      database.apply(batch.batch(), wal.append(batch.record()));
      RocksDbLog log =
          new RocksDbLog(
              "orders",
              1,
              database,
              files,
              new FileDescriptors("n1"),
              task -> {},
              new RecordingListener(),
              RecoveredLog.of(database, 1, files),
              new LogWriter(1, database, trim -> {}, index -> {}),
              new DiskGauge("n1", settings, settings.directory().toFile()),
              new RunningRepairs());

      // when, then
      assertThatThrownBy(() -> log.read(1, 1000))
          .isInstanceOfSatisfying(
              StorageException.class, e -> assertThat(e.isCorruption()).isTrue())
          .hasMessageContaining("entry 3 is missing before 4");
      assertThat(log.read(3, 1000)).isEmpty();
      assertThat(log.read(4, 1000)).hasSize(1);
    }
  }
}
