package io.raftlog.internal.backup;

import static io.raftlog.internal.backup.StoppedReplica.LOG;
import static io.raftlog.internal.backup.StoppedReplica.entry;
import static io.raftlog.internal.backup.StoppedReplica.state;
import static io.raftlog.internal.backup.StoppedReplica.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.StorageListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an import or a restore writes to a storage. */
class LogImportTest {
  private final StoppedReplica replica = new StoppedReplica().append(1, "a", "b");
  private final MemoryStorage target = new MemoryStorage();
  @TempDir Path folder;

  @Test
  void shouldRememberWhereTheClockWasSetBack() throws IOException {
    replica.append(entry(4, 1, 2, 1, "earlier")).append(entry(5, 1, 3, 1, "same time"));

    importInto(target);

    Checkpoint stored = Checkpoint.decode(state(target).checkpoint());
    assertThat(stored.timeSteps().offsets()).containsExactly(2L);
    assertThat(stored.timestamp()).isEqualTo(1);
  }

  @Test
  void shouldMarkTheLogAsTrimmedAfterItsFirstEntry() throws IOException {
    importInto(target);

    Checkpoint stored = Checkpoint.decode(state(target).checkpoint());
    assertThat(stored.tables().trim().isUsed()).isTrue();
    assertThat(stored.marks().base().index()).isEqualTo(1);
    assertThat(origin()).doesNotStartWith("524c7638");
  }

  @Test
  void shouldRememberThatEntriesAreCompressed() throws IOException {
    LogEntry compressed = entry(4, 1, 2, 4, "c".repeat(2_000)).compressedTo(1_000);
    replica.append(compressed).checkpoint(0);

    importInto(target);

    assertThat(texts(target, 2, 1)).containsExactly("c".repeat(2_000));
    assertThat(origin()).startsWith("524c7638");
  }

  private String origin() {
    return ImportState.hardState(state(target)).formation().toString();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldStopAtAWriteThatFails(long failingWrite) throws IOException {
    Path file = export();
    WriteWaiter waiter = new WriteWaiter("retry");
    List<Long> writes = new ArrayList<>();
    StorageListener failing =
        new StorageListener() {
          @Override
          public void onDurable(long writeId) {
            writes.add(writeId);
            if (writeId < failingWrite) {
              waiter.onDurable(writeId);
            } else {
              onFailure(writeId, new IOException("disk full"));
            }
          }

          @Override
          public void onFailure(long writeId, Throwable cause) {
            waiter.onFailure(writeId, cause);
          }
        };

    try (MemoryStorage storage = StoppedReplica.open(target)) {
      ExportReader.Pass pass =
          reader ->
              new LogImport(reader, storage.openLog(LOG, failing), waiter).run(0, tables -> {});
      assertThatIOException()
          .isThrownBy(() -> BackupReader.read("import", file, pass))
          .withMessageContaining("disk full");
    }
    assertThat(writes).endsWith(failingWrite);
  }

  @Test
  void shouldRepeatARestoreButOverwriteNoOtherData() throws IOException {
    MemoryStorage used = replica.storage();
    MemoryStorage imported = new MemoryStorage();
    importInto(imported);
    Path first = backUp("first");
    replica.append(1, "c");
    Path second = backUp("second");
    ClusterBackup.restore(target, "shop", "n1", first);
    ClusterBackup.restore(target.reopened(), "shop", "n1", first);

    for (MemoryStorage storage : List.of(used, imported, target)) {
      assertThatThrownBy(() -> ClusterBackup.restore(storage.reopened(), "shop", "n1", second))
          .hasMessageContaining("nothing was changed");
      assertThat(texts(storage, 0, 9)).hasSize(2);
    }
  }

  @Test
  void shouldRestoreOffsetsAfterTheCheckpointButNoUnfinishedDeadLetter() throws IOException {
    replica
        .checkpoint(0)
        .append(
            StoppedReplica.control(
                4, 2, new ControlRun.Claim(SubscriptionId.of("billing"), 0, 7, 1)))
        .append(
            StoppedReplica.control(
                5, 2, new ControlRun.Claim(SubscriptionId.of("dead-letters/mails/send"), 0, 8, 2)));

    ClusterBackup.restore(target, "shop", "n1", backUp("backup"));

    assertThat(
            Checkpoint.decode(state(target).checkpoint()).tables().positions().groups().positions())
        .isEqualTo(Map.of("billing", 1L));
  }

  @Test
  void shouldCountEachEntryOnceForRetention() throws IOException {
    replica.checkpoint(2).append(1, "c");

    importInto(target);

    assertThat(Checkpoint.decode(state(target).checkpoint()).marks().retainedBytes())
        .hasValue(2L * entry(3, 1, 1, 3, "b").length());
  }

  private Path backUp(String name) throws IOException {
    ClusterBackup.exportStopped(replica.storage(), "shop", "n1", folder.resolve(name));
    return folder.resolve(name);
  }

  private Path export() throws IOException {
    Path file = folder.resolve("export");
    LogBackup.exportStopped(replica.storage(), "shop", "n1", LOG, file);
    return file;
  }

  private void importInto(MemoryStorage storage) throws IOException {
    LogBackup.importInto(storage, "shop", "n1", export());
  }
}
