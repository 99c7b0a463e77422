package io.raftlog.internal.backup;

import static io.raftlog.internal.backup.StoppedReplica.LOG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.LogOptions;
import io.raftlog.internal.cluster.catalog.CatalogState;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.StorageWrite;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which records a backup takes from the replicas that survive the loss of a majority. */
class StoppedBackupTest {
  @TempDir Path folder;
  private final MemoryStorage restored = new MemoryStorage();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldPreferALaterTermToTheLongerLogOfADeposedLeader(boolean isDeposedFirst)
      throws IOException {
    StoppedReplica deposed = replica("a", "stale", "stale");
    StoppedReplica current = replica("a").append(2, "acknowledged");

    backUp(false, isDeposedFirst ? deposed : current, isDeposedFirst ? current : deposed);

    assertThat(restore()).containsExactly("a", "acknowledged");
  }

  @Test
  void shouldPreferTheLongestLogOfOneTerm() throws IOException {
    ClusterBackup backup =
        backUp(false, replica("a"), replica("a").commit().append(1, "b"), replica());

    assertThat(backup.logs().get(0).contents())
        .extracting(LogBackup::committedOffset, LogBackup::endOffset)
        .containsExactly(1L, 2L);
    assertThat(restore()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void shouldFindTheLastTermOfATrimmedLog(int trimmedEntries) throws IOException {
    ClusterBackup backup =
        backUp(
            false,
            replica("a", "stale", "stale"),
            replica("a").append(2, "b").checkpoint(trimmedEntries));

    assertThat(backup.logs().get(0).contents())
        .extracting(LogBackup::lastTerm, LogBackup::endOffset, LogBackup::lastTimestamp)
        .containsExactly(2L, 2L, Instant.ofEpochMilli(3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRejectTheDirectoriesOfTwoClusters(boolean salvage) {
    assertThatIOException()
        .isThrownBy(
            () -> backUp(salvage, replica("a"), replica("x", "y").withFormation(new UUID(3, 4))))
        .withMessageContaining("the directories belong to different clusters");
  }

  @Test
  void shouldAcceptAMemberThatHasOnlyImportedTheLog() throws IOException {
    backUp(
        false, replica("a").withFormation(HardState.imported(1, 1).formation()), replica("a", "b"));

    assertThat(restore()).containsExactly("a", "b");
  }

  @Test
  void shouldReplaceACorruptEntryOnlyWithAnEntryOfTheSameTerm() throws IOException {
    StoppedReplica newest = replica("a").append(2, "b", "c").corrupt(0).corrupt(1);
    StoppedReplica deposed = replica("a", "stale");
    assertThatIOException()
        .isThrownBy(() -> backUp(false, newest, deposed))
        .withMessageContaining("--salvage");

    backUp(false, newest, deposed, replica("a").append(2, "b").corrupt(0));

    assertThat(restore()).containsExactly("a", "b", "c");
  }

  @Test
  void shouldSalvageAllOfAnIntactLog() throws IOException {
    assertThat(backUp(true, replica("a", "b").checkpoint(0)).omissions()).isEmpty();
    assertThat(restore()).containsExactly("a", "b");
  }

  @Test
  void shouldRebuildTheProducersOfAnUntrimmedLogThatEndsBeforeItsCheckpoint() throws IOException {
    assertThat(salvage(replica("a", "b", "c").checkpoint(0).corrupt(1)))
        .contains("from offset 1 to the end at 3")
        .doesNotContain("deduplication");
    assertThat(restore()).containsExactly("a");
  }

  @Test
  void shouldReportTheLostProducersOfATrimmedLogThatEndsBeforeItsCheckpoint() throws IOException {
    assertThat(salvage(replica("a", "b", "c").checkpoint(2).corrupt(2)))
        .contains("from offset 2 on", "deduplication")
        .doesNotContain("state machine");
    assertThat(restore()).containsExactly("b");
  }

  @Test
  void shouldKeepACheckpointAtTheLastIntactEntry() throws IOException {
    assertThat(salvage(replica("a", "b").checkpoint(2).append(1, "c").corrupt(2)))
        .doesNotContain("deduplication");
    assertThat(restore()).containsExactly("b");
  }

  @Test
  void shouldRequireSalvageForANodeThatHadNotCaughtUp() throws IOException {
    StoppedReplica behind = replica("a", "b", "c").checkpoint(2).dropLastEntry();

    assertThatIOException()
        .isThrownBy(() -> backUp(false, behind))
        .withMessageContaining("had not caught up");
    assertThat(salvage(behind)).contains("from offset 2 to the end at 3", "had not caught up");
    assertThat(restore()).containsExactly("b");
  }

  @Test
  void shouldReportALogWithoutAReadableEntry() throws IOException {
    assertThat(salvage(replica("a", "b").checkpoint(2).corrupt(1)))
        .startsWith("log orders is left out");
  }

  @Test
  void shouldRejectALogWithoutEntries() {
    MemoryStorage storage = new MemoryStorage();
    StoppedReplica.write(storage, LOG, new StorageWrite(1, null, 0, List.of(), null, 0));

    assertThatIOException()
        .isThrownBy(() -> ClusterBackup.exportStopped(storage.reopened(), "shop", "n1", file()))
        .withMessageContaining("no entries");
  }

  @Test
  void shouldRejectACorruptListOfCreatedLogs() {
    MemoryStorage storage = replica("a").storage();
    StoppedReplica.write(
        storage,
        StoredCatalog.STORAGE_ID,
        new StorageWrite(1, null, 0, List.of(), ByteBuffer.allocate(20), 0));

    assertThatIOException()
        .isThrownBy(() -> ClusterBackup.salvage(storage, "shop", "n1", file()))
        .withMessageContaining("the list of created logs cannot be read");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void shouldIncludeACreatedLogThatOnlyOneNodeHas() throws IOException {
    CatalogState catalog =
        CatalogState.restored(Map.of("audit", LogTemplate.ofBackup(LogOptions.builder().build())));
    MemoryStorage creator =
        replica("x", "y").storage(catalog.log("audit").orElseThrow().storageId());
    try (MemoryStorage storage = StoppedReplica.open(creator)) {
      new StoredCatalog(storage).write(new StoredCatalog.Copy(catalog, List.of(), false));
    }

    try (MemoryStorage first = StoppedReplica.open(replica("a").storage());
        MemoryStorage second = StoppedReplica.open(creator)) {
      var sources = List.of(StoppedBackup.Source.of(first), StoppedBackup.Source.of(second));
      assertThat(
              StoppedBackup.write("shop", sources, false, OutputStream.nullOutputStream()).logs())
          .map(log -> log.contents().logId() + " " + log.contents().endOffset())
          .containsExactly("audit 2", "orders 1");
      assertThat(first.logIds()).contains(Set.of(LOG));
    }
  }

  private static StoppedReplica replica(String... textsOfFirstTerm) {
    return new StoppedReplica().append(1, textsOfFirstTerm);
  }

  private Path file() {
    return folder.resolve("backup");
  }

  private ClusterBackup backUp(boolean salvage, StoppedReplica... replicas) throws IOException {
    List<StoppedBackup.Source> sources = new ArrayList<>();
    for (StoppedReplica replica : replicas) {
      sources.add(StoppedBackup.Source.of(StoppedReplica.open(replica.storage())));
    }
    try (OutputStream out = Files.newOutputStream(file())) {
      return StoppedBackup.write("shop", sources, salvage, out);
    }
  }

  /** Salvages a replica, and returns the description of what was left out. */
  private String salvage(StoppedReplica replica) throws IOException {
    List<String> omissions = backUp(true, replica).omissions();
    assertThat(omissions).hasSize(1);
    return omissions.get(0);
  }

  private List<String> restore() throws IOException {
    ClusterBackup.restore(restored, "shop", "n1", file());
    return StoppedReplica.texts(restored, 0, Long.MAX_VALUE);
  }
}
