package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.shared.RestoreHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** How the members continue after one of their logs was restored to a restore point. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class RestoredLogTest {
  private static final String TENANT = "tenant";
  private static final String[] THREE = {"a", "b", "c"};

  private final ElasticCluster cluster = new ElasticCluster();

  @TempDir Path folder;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldStayUnreadyAndNameTheMemberThatStillNeedsTheRestore() throws IOException {
    cluster.bootstrap(THREE);
    cluster.create("a", TENANT);
    String point = addPoint();
    replace(LOG, point, false, "a", "b");
    cluster.stop("c");
    Stream.of(THREE).forEach(cluster::start);

    soon(() -> cluster.node("a").log(TENANT).status().isReady());
    soon(() -> peersWith("a", "same restored log").equals(List.of("c")));
    soon(() -> !peersWith("c", "so c still needs the restore").isEmpty());
    assertThatThrownBy(() -> cluster.node("a").awaitReady(Duration.ofSeconds(2)))
        .hasMessageContaining("restored log \"orders\" has no leader");

    replace(LOG, point, false, "c");
    cluster.start("c");
    cluster.awaitReady();
  }

  @Test
  void shouldRestoreADeletedLogToItsLastPoint() throws IOException {
    cluster.bootstrap("a");
    RaftLog tenant = cluster.create("a", TENANT);
    TestCluster.repeated(() -> tenant.append("shop", 0, Message.ofText("one")));
    String last = addPoint();
    get(cluster.node("a").deleteLog(TENANT));
    addPoint();
    cluster.create("a", TENANT);

    replace(TENANT, last, false, "a");
    cluster.start("a");
    cluster.awaitReady();

    assertThat(get(cluster.node("a").log(TENANT).read(0, 9)).records())
        .extracting(LogRecord::text)
        .containsExactly("one");
  }

  @Test
  void shouldCopyTheEndOfAnUndoToAWipedMember() throws IOException {
    cluster.bootstrap(THREE);
    RaftLog log = cluster.log("a");
    TestCluster.repeated(() -> log.append("shop", 0, Message.ofText("one")));
    get(log.subscription("outbox/shop"));
    UUID formation = log.status().formationId().orElseThrow();

    replace(LOG, addPoint(), true, THREE);
    Stream.of(THREE).forEach(cluster::start);
    cluster.awaitReady();
    cluster.stop("c");
    cluster.startEmpty("c", THREE);
    cluster.awaitReady();

    assertThat(RestoreHistory.of(cluster.log("c")).unchangedEnd(formation)).hasValue(1);
  }

  private List<String> peersWith(String member, String problem) {
    return cluster.log(member).status().peers().stream()
        .filter(peer -> peer.problem().orElse("").contains(problem))
        .map(peer -> peer.node().value())
        .toList();
  }

  private String addPoint() throws IOException {
    ClusterBackup.addTo(cluster.node("a"), folder);
    return new BackupFolder(folder).newest().orElseThrow().file().name();
  }

  private void replace(String log, String point, boolean undoTrims, String... members)
      throws IOException {
    Stream.of(members).forEach(cluster::stop);
    for (String id : members) {
      LogBackup.replace(cluster.storage(id), "test", id, folder, log, point, undoTrims);
    }
  }
}
