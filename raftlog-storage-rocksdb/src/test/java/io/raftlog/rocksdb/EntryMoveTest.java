package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.DatabaseOptions;
import io.raftlog.rocksdb.internal.index.NativeLibrary;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests moving entries to a newer write-ahead log file. Entries 1 to 4 start in files 1 to 4, and
 * each later commit uses the next file.
 */
class EntryMoveTest {
  private static final int LOG = 1;

  private final ByteBuffer entry = TestLog.text("entry");
  private Database database;
  private Batch batch;
  private long file = 1;

  @BeforeEach
  void write(@TempDir Path temp) throws Exception {
    NativeLibrary.load();
    StorageSettings settings = new StorageSettings(temp, false, 1 << 20, 1 << 20, 256);
    try (DatabaseOptions options = new DatabaseOptions(settings)) {
      Database.create(temp, options, new byte[16]);
    }
    database = Database.open(temp, new DatabaseOptions(settings));
    batch = new Batch();
    batch.begin(file, 0);
    for (int index = 1; index <= 4; index++) {
      batch.putEntry(database.entries(), LOG, index, entry);
      commit();
    }
  }

  @AfterEach
  void close() {
    batch.close();
    database.close();
  }

  private void commit() throws Exception {
    database.apply(batch.batch(), file);
    batch.clear();
    batch.begin(++file, 0);
  }

  private EntryMove move(long from, long to) {
    var locations = UsedFiles.read(database, LOG, used -> used.locations(from, to, Long.MAX_VALUE));
    return new EntryMove(
        database, LOG, from, locations, Collections.nCopies(locations.size(), entry));
  }

  private List<String> spans(long fromFile, long toFile) {
    return UsedFiles.read(database, LOG, used -> used.spans(fromFile, toFile)).stream()
        .map(span -> span.fromIndex + ".." + (span.toIndex - 1) + " in " + span.file)
        .toList();
  }

  @Test
  void shouldKeepEveryUsedFileDiscoverableAfterMoves() throws Exception {
    move(2, 4).addTo(batch);
    commit();
    move(1, 2).addTo(batch);
    commit();

    assertThat(spans(0, 9)).containsExactly("1..1 in 6", "2..3 in 5", "4..4 in 4");
    assertThat(spans(4, 5)).containsExactly("4..4 in 4");
    assertThat(spans(1, 4)).isEmpty();
  }

  @Test
  void shouldMergeConsecutiveMovesIntoOneRun() throws Exception {
    for (int index = 1; index <= 3; index++) {
      move(index, index + 1).addTo(batch);
      commit();
    }

    assertThat(List.copyOf(UsedFiles.read(database, LOG, UsedFiles::laterRunStarts)))
        .containsExactly(4L);
  }

  @Test
  void shouldWriteNothingWhenAnEntryWasReplacedMeanwhile() throws Exception {
    EntryMove move = move(1, 5);
    batch.putEntry(database.entries(), LOG, 4, entry);
    commit();

    move.addTo(batch);

    assertThat(batch.isEmpty()).isTrue();
  }

  @Test
  void shouldWriteNothingWhenAnEntryWasRemovedMeanwhile() throws Exception {
    EntryMove trimmed = move(1, 3);
    EntryMove truncated = move(3, 5);
    batch.deleteRange(database.entries(), LOG, 0, 2);
    batch.deleteRange(database.entries(), LOG, 4, 5);
    commit();

    trimmed.addTo(batch);
    truncated.addTo(batch);

    assertThat(batch.isEmpty()).isTrue();
  }
}
