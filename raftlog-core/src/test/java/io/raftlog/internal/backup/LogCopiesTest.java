package io.raftlog.internal.backup;

import static io.raftlog.internal.backup.StoppedReplica.LOG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.StorageWrite;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogCopiesTest {
  private final StoppedReplica replica = new StoppedReplica().append(1, "a", "b", "c");

  @Test
  void shouldRejectAnInterruptedImport() {
    MemoryStorage storage = replica.storage();
    var marker = new StorageWrite(1, ImportState.incomplete(), 0, List.of(), null, 0);
    StoppedReplica.write(storage, LOG, marker);

    assertThatThrownBy(() -> read(1, 4, storage)).hasMessageContaining("import was interrupted");
  }

  @Test
  void shouldStopAtTheLastRequestedIndex() throws IOException {
    assertThat(read(2, 3, replica.storage())).containsExactly(2L, 3L);
  }

  @Test
  void shouldReadASingleEntryFromAnotherCopyIfTheNewestIsCorrupt() throws IOException {
    MemoryStorage older = replica.storage();
    MemoryStorage newest = replica.append(1, "d").corrupt(0).storage();

    assertThat(read(2, 4, newest, older)).containsExactly(2L);
  }

  private static List<Long> read(long from, long to, MemoryStorage... storages) throws IOException {
    var logs =
        Stream.of(storages)
            .map(storage -> StoppedReplica.open(storage).openLog(LOG, new WriteWaiter("")))
            .toList();
    return new LogCopies(LOG, logs).read(from, to).stream().map(LogEntry::index).toList();
  }
}
