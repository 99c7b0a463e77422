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
import org.junit.jupiter.api.Test;

class LogCopiesTest {
  private final StoppedReplica replica = new StoppedReplica().append(1, "a", "b", "c");

  @Test
  void shouldRejectAnInterruptedImport() {
    MemoryStorage storage = replica.storage();
    var marker = new StorageWrite(1, ImportState.incomplete(), 0, List.of(), null, 0);
    StoppedReplica.write(storage, LOG, marker);

    assertThatThrownBy(() -> read(storage, 1, 4)).hasMessageContaining("import was interrupted");
  }

  @Test
  void shouldStopAtTheLastRequestedIndex() throws IOException {
    assertThat(read(replica.storage(), 2, 3)).containsExactly(2L, 3L);
  }

  @Test
  void shouldReadTheIntactEntryBeforeACorruptEntry() throws IOException {
    assertThat(read(replica.corrupt(1).storage(), 2, 4)).containsExactly(2L);
  }

  private static List<Long> read(MemoryStorage storage, long from, long to) throws IOException {
    try (MemoryStorage opened = StoppedReplica.open(storage)) {
      var copies = new LogCopies(LOG, List.of(opened.openLog(LOG, new WriteWaiter(""))));
      return copies.read(from, to).stream().map(LogEntry::index).toList();
    }
  }
}
