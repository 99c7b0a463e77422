package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.BackupOptions;
import io.raftlog.ClusterBackup;
import io.raftlog.RaftLogNode;
import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code backup}, {@code status} and {@code erase} do with a member's backup folder. */
@Tag("slow")
class BackupFolderStatusTest {
  /** After its first point, the member adds a point only on request. */
  private static final BackupOptions HOURLY =
      BackupOptions.DEFAULT.withInterval(Duration.ofHours(1));

  private final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  @TempDir Path folder;
  @TempDir Path other;

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLogNode start(UnaryOperator<RaftLogNode.Builder> settings) {
    RaftLogNode node =
        cluster.start(settings.apply(cluster.builder("n1", "n1").log("orders", Shell.QUICK)));
    shell.connectTo(cluster.serve(node));
    shell.ok("status --wait 30s");
    return node;
  }

  @Test
  void shouldAddAPointOnlyToTheMembersFolder() throws IOException {
    RaftLogNode node = start(builder -> builder.backup(folder, HOURLY));
    await().until(() -> NodeInternals.of(node).report().backup().orElseThrow().isHealthy());
    shell.ok("append orders a b");

    assertThat(shell.ok("backup", folder)).contains("Node n1 added 2 records");

    assertThat(new BackupFolder(folder).newest().orElseThrow().logs().get(0).endOffset())
        .isEqualTo(2);
    assertThat(shell.ok("status")).containsPattern("n1 +yes +\\S+ +" + folder).contains("Healthy");
    assertThat(shell.fails(Exit.FAILED, "backup", other))
        .contains(other + " did not receive a restore point", "its configured folder " + folder);
    assertThat(shell.fails(Exit.FAILED, "backup", other + "/unmounted/"))
        .contains("did not receive");
    assertThat(other).isEmptyDirectory();
  }

  @Test
  void shouldContinueTheFolderOfAnotherClusterOnlyAfterATakeOver() throws IOException {
    BackupOptions often = BackupOptions.DEFAULT.withInterval(Duration.ofSeconds(1));
    RaftLogNode first = start(builder -> builder.backup(folder, often));
    ClusterBackup.addTo(first, folder);
    first.close();
    MemoryStorage restored = new MemoryStorage();
    ClusterBackup.restore(restored, ClusterBackup.verify(folder).clusterId(), "n1", folder);
    RaftLogNode node = start(builder -> builder.storage(restored.reopened()).backup(folder, often));
    await()
        .until(() -> NodeInternals.of(node).report().backup().orElseThrow().failure().isPresent());
    String step = "raftlog backup %s --take-over".formatted(folder);

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status")).contains(step);
    assertThat(shell.fails(Exit.FAILED, "backup", folder)).contains(step);
    assertThat(shell.fails(Exit.FAILED, "backup --take-over", other)).contains("no restore points");
    assertThat(shell.fails(Exit.USAGE, "backup --take-over", other.resolve("a.zip")))
        .contains("needs a backup folder");
    await().pollInSameThread().untilAsserted(() -> shell.ok("backup --take-over", folder));

    assertThat(shell.ok("status")).contains("Healthy");
  }

  @Test
  void shouldOnlyAdviseARestoreWhileNoMemberHasData() throws IOException {
    try (RaftLogNode first = start(builder -> builder)) {
      ClusterBackup.addTo(first, folder);
    }
    RaftLogNode empty =
        cluster.start(
            cluster
                .builder("n1", "n1")
                .log("orders", Shell.QUICK)
                .storage(new MemoryStorage())
                .backup(folder, HOURLY));
    shell.connectTo(cluster.serve(empty));
    await()
        .until(() -> NodeInternals.of(empty).report().backup().orElseThrow().failure().isPresent());

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .contains("raftlog restore %s --dir".formatted(folder))
        .doesNotContain("Do not wipe");
    assertThat(shell.fails(Exit.FAILED, "backup", folder)).contains("has no data");
    assertThat(shell.fails(Exit.FAILED, "backup --take-over", folder)).contains("has no data");
  }

  @Test
  void shouldNotWriteToAFolderThatOnlyTheCallerNames() {
    start(builder -> builder);

    assertThat(shell.fails(Exit.FAILED, "backup", folder)).contains("n1 has no backup folder");
    assertThat(shell.fails(Exit.USAGE, "backup --dir", other, folder)).contains("is a folder");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void shouldReportAMissingFolderWithoutBlockingAnUpdate() {
    RaftLogNode node = start(builder -> builder.backup(folder.resolve("unmounted"), HOURLY));
    await()
        .until(() -> NodeInternals.of(node).report().backup().orElseThrow().failure().isPresent());

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .containsPattern("PROBLEM: the backup folder .*unmounted of n1 .* does not exist");
    assertThat(shell.ok("status --wait 30s --json"))
        .contains("\"alive\":true,\"ready\":true", "unmounted\",\"healthy\":false");
    assertThat(shell.fails(Exit.FAILED, "backup", folder)).contains("does not exist");
  }

  @Test
  void shouldSayUntilWhenTheFolderKeepsErasedRecords() {
    TestStorage storage =
        new TestStorage() {
          @Override
          public CompletableFuture<Void> eraseRemoved() {
            return CompletableFuture.completedFuture(null);
          }
        };
    BackupOptions options = HOURLY.withKeepRecords("audit", Duration.ofDays(400));
    start(builder -> builder.storage(storage).backup(folder, options));
    shell.ok("append orders secret");
    shell.ok("trim orders --before 1 --yes");
    LocalDate today = LocalDate.now(ZoneOffset.UTC);

    // The date may change during the test.
    assertThat(shell.fails(Exit.OK, "erase orders --before 1"))
        .contains(folder + " keeps these records")
        .containsAnyOf("about " + today.plusDays(38), "about " + today.plusDays(39));
    assertThat(shell.fails(Exit.OK, "erase --deleted-logs"))
        .containsAnyOf("about " + today.plusDays(403), "about " + today.plusDays(404));
  }
}
