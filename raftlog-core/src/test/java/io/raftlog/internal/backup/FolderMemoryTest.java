package io.raftlog.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FolderMemoryTest {
  private static final String GOLDEN = "backup/folder-memory";
  private static final String FORMATION = "00000000-0000-0001-0000-000000000002";

  private final WriteWaiter waiter = new WriteWaiter("");
  private MemoryStorage storage = new MemoryStorage();

  @BeforeEach
  void restart() {
    storage.close();
    storage = storage.reopened();
    storage.open("shop", new NodeId("n1"));
  }

  @Test
  void shouldLeaveTheStorageEmptyUntilItRemembersAFolder() {
    assertThat(new FolderMemory(storage).contains("/offsite/shop")).isFalse();

    assertThat(storage.logIds().orElseThrow()).isEmpty();
  }

  @Test
  void shouldKeepTheLatestFormationsOfTheLatestFolders() throws IOException {
    FolderMemory memory = new FolderMemory(storage);
    for (int i = 0; i <= FolderMemory.MAX_FOLDERS; i++) {
      memory.remember("/" + i, List.of("old"));
      memory.remember("/" + i, List.of("new"));
    }

    restart();

    memory = new FolderMemory(storage);
    assertThat(memory.formations()).containsExactly("new");
    assertThat(memory.contains("/0")).isFalse();
    assertThat(memory.contains("/1")).isTrue();
  }

  @Test
  void shouldWriteTheGoldenEntryAsALogThatAnyReleaseCanVerify() throws IOException {
    new FolderMemory(storage).remember("/offsite/shop", List.of(FORMATION));
    restart();

    LogStorage log = storage.openLog("_raftlog.backup", waiter);

    GoldenBytes.assertGolden(GOLDEN, log.read(1, 1).get(0), "Members would forget their folders.");
    assertThat(new StoredLog("_raftlog.backup", log, progress -> {}).verify().lastIndex()).isOne();
    assertThat(StoredLog.names(storage.logIds().orElseThrow(), id -> log).storageIds()).isEmpty();
  }

  @Test
  void shouldReadTheGoldenEntry() throws IOException {
    LogEntry entry = LogEntry.parse(ByteBuffer.wrap(GoldenBytes.read(GOLDEN)));
    storage
        .openLog("_raftlog.backup", waiter)
        .write(new StorageWrite(1, null, 0, List.of(entry.stored()), null, 0));
    waiter.awaitDurable(1);
    restart();

    FolderMemory memory = new FolderMemory(storage);

    assertThat(memory.contains("/offsite/shop")).isTrue();
    assertThat(memory.formations()).containsExactly(FORMATION);
  }
}
