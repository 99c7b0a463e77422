package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which cluster may use a backup folder, and what the folder means for empty members. */
@Tag("slow")
class BackupOwnerTest {
  private static final BackupOptions OFTEN =
      BackupOptions.DEFAULT.withInterval(Duration.ofMillis(200));

  private final ElasticCluster cluster = new ElasticCluster();
  private Path folder;

  @BeforeEach
  void createFolder(@TempDir Path parent) throws IOException {
    folder = Files.createDirectory(parent.resolve("shop"));
    cluster.configure = builder -> builder.backup(folder, OFTEN);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private BackupStatus status(String id) {
    return NodeInternals.of(cluster.node(id)).report().backup().orElseThrow();
  }

  private void bootstrapWithOneSavedRecord(String... ids) throws IOException {
    cluster.bootstrap(ids);
    TestCluster.repeated(() -> cluster.log("n1").append("p", 0, bytes("a")));
    ClusterBackup.addTo(cluster.node("n1"), folder);
  }

  private void awaitUnreadyBecauseOfTheFolder() {
    soon(
        () ->
            NodeInternals.of(cluster.node("n1"))
                .unreadyReason()
                .orElse("")
                .contains("raftlog restore " + folder));
    assertThatThrownBy(() -> cluster.node("n1").awaitReady(Duration.ofMillis(500)))
        .isInstanceOf(TimeoutException.class);
  }

  @Test
  void shouldNotBootstrapEmptyMembersUntilTheFolderIsEmptied() throws IOException {
    bootstrapWithOneSavedRecord("n1");
    cluster.stop("n1");

    cluster.startEmpty("n1");
    awaitUnreadyBecauseOfTheFolder();
    cluster.stop("n1");
    cluster.start("n1");
    awaitUnreadyBecauseOfTheFolder();
    Files.move(folder, folder.resolveSibling("old"));
    Files.createDirectory(folder);

    cluster.awaitReady();
    soon(() -> status("n1").isHealthy());
  }

  @Test
  void shouldNotBootstrapAClusterWithoutDeclaredLogsEither() throws IOException {
    bootstrapWithOneSavedRecord("n1");
    cluster.stop("n1");
    cluster.logs = List.of();

    cluster.startEmpty("n1");

    awaitUnreadyBecauseOfTheFolder();
  }

  @Test
  void shouldRestoreIntoTheStorageOfAWaitingMemberAndThenNeedATakeOver() throws IOException {
    bootstrapWithOneSavedRecord("n1");
    cluster.stop("n1");
    cluster.startEmpty("n1");
    awaitUnreadyBecauseOfTheFolder();
    cluster.stop("n1");

    ClusterBackup.restore(cluster.storage("n1"), "test", "n1", folder);
    RaftLogNode node = cluster.start("n1");
    cluster.awaitReady();

    get(cluster.log("n1").append("p", 1, bytes("b")));
    soon(() -> status("n1").failure().orElse("").contains("--take-over"));
    assertThatIOException().isThrownBy(() -> ClusterBackup.addTo(node, folder));
    assertThat(ClusterBackup.verify(folder).logs().get(0).contents().endOffset()).isEqualTo(1);
    await().ignoreExceptions().until(() -> ClusterBackup.takeOver(node, folder) != null);
    soon(() -> status("n1").isHealthy());
    assertThat(ClusterBackup.verify(folder).logs().get(0).contents().endOffset()).isEqualTo(2);
  }

  @Test
  void shouldLetARestoredClusterWithOnlyCreatedLogsTakeOver() throws IOException {
    cluster.logs = List.of();
    cluster.bootstrap("n1");
    get(cluster.node("n1").createLog("tenant"));
    ClusterBackup.addTo(cluster.node("n1"), folder);
    cluster.stop("n1");
    cluster.startEmpty("n1");
    assertThatIOException()
        .isThrownBy(() -> ClusterBackup.takeOver(cluster.node("n1"), folder))
        .withMessageContaining("has no data");
    cluster.stop("n1");

    ClusterBackup.restore(cluster.storage("n1"), "test", "n1", folder);
    RaftLogNode node = cluster.start("n1");

    await().ignoreExceptions().until(() -> ClusterBackup.takeOver(node, folder) != null);
    soon(() -> status("n1").isHealthy());
  }

  @Test
  void shouldLetAWipedMemberJoin() throws IOException {
    bootstrapWithOneSavedRecord("n1", "n2", "n3");
    cluster.stop("n1");

    cluster.startEmpty("n1", "n2", "n3");

    cluster.awaitReady();
    soon(() -> status("n1").isHealthy());
  }

  @Test
  void shouldKeepTheFolderWhenAReleaseReplacesTheOnlyLog() throws IOException {
    bootstrapWithOneSavedRecord("n1");
    cluster.stop("n1");
    cluster.logs = List.of("next");

    RaftLogNode node = cluster.start("n1");
    soon(node::isReady);

    assertThat(ClusterBackup.addTo(node, folder).logs()).containsExactly("next", LOG);
  }

  @Test
  void shouldSaveAReplacedLogInTheFolderEvenIfTheFolderLacksItsFormation() throws IOException {
    cluster.configure = builder -> {};
    bootstrapWithOneSavedRecord("n1");
    Instant first = ClusterBackup.addTo(cluster.node("n1"), folder).time();
    soon(() -> ClusterBackup.addTo(cluster.node("n1"), folder).time().isAfter(first));

    for (int restores = 0; restores < 2; restores++) {
      get(cluster.log("n1").append("unsaved", 0, bytes("b")));
      cluster.stop("n1");
      MemoryStorage storage = cluster.storage("n1");
      LogBackup.replace(storage, "test", "n1", folder, LOG, first, false);
      cluster.start("n1");
      cluster.awaitReady();
    }

    assertThat(folder.resolve("replaced").toFile().list()).hasSize(2);
    assertThat(ClusterBackup.addTo(cluster.node("n1"), folder).logs()).containsExactly(LOG);
  }
}
