package io.raftlog.internal.backup;

import static io.raftlog.internal.backup.StoppedReplica.LOG;
import static io.raftlog.internal.backup.StoppedReplica.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading, verifying and exporting the log of a stopped node. */
class StoredLogTest {
  private final StoppedReplica replica =
      new StoppedReplica().append(1, "a", "b").checkpoint(2).append(2, "c", "d");

  @Test
  void shouldTellCommittedFromUncommittedRecords() {
    MemoryStorage storage = replica.storage();

    assertThat(verify(storage)).isEqualTo(new StoredLog.Extent(1, 2, 4, 2, 5, 5));
    assertThat(texts(storage, 0, 9)).containsExactly("b", "c?", "d?");
    assertThat(texts(storage, 2, 1)).containsExactly("c?");
    assertThat(texts(storage, 3, 9)).containsExactly("d?");
    assertThat(texts(storage, 4, 9)).isEmpty();
  }

  @Test
  void shouldReportACorruptEntry() {
    assertThatThrownBy(() -> verify(replica.corrupt(3).storage()))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void shouldNotMistakeAnInterruptedImportForALog(@TempDir Path folder) {
    MemoryStorage storage = replica.storage();
    StoppedReplica.write(
        storage, LOG, new StorageWrite(1, ImportState.incomplete(), 0, List.of(), null, 0));
    Path file = folder.resolve("backup");

    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> verify(storage),
            () -> texts(storage, 0, 1),
            () -> LogBackup.exportStopped(storage.reopened(), "shop", "n1", LOG, file),
            () -> ClusterBackup.exportStopped(storage.reopened(), "shop", "n1", file))) {
      assertThatThrownBy(call).hasMessageContaining("its import was interrupted");
    }
  }

  @Test
  void shouldReportARecordThatTheOffsetIndexLacks() {
    StoppedReplica untrimmed = new StoppedReplica().append(1, "a");
    assertThat(verify(untrimmed.storage()).endOffset()).isEqualTo(1);
    MemoryStorage storage = untrimmed.storage();
    var unindexed = new StoredEntry(3, 1, 1, 0, StoppedReplica.entry(3, 1, 1, 3, "b").bytes());
    StoppedReplica.write(storage, LOG, new StorageWrite(1, null, 0, List.of(unindexed), null, 0));

    assertThatThrownBy(() -> verify(storage)).hasMessageContaining("the index lacks offset 1");
  }

  private static StoredLog.Extent verify(MemoryStorage storage) {
    return StoppedReplica.read(storage, log -> new StoredLog(LOG, log, progress -> {}).verify());
  }
}
