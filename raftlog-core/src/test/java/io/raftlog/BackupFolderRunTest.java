package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.spi.StoredEntry;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupFolderRunTest {
  private static final BackupOptions OFTEN =
      BackupOptions.DEFAULT.withInterval(Duration.ofMillis(100));

  private final ElasticCluster cluster = new ElasticCluster();
  @TempDir private Path path;
  private BackupFolder folder;

  @BeforeEach
  void start() {
    folder = new BackupFolder(path);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void append(String... texts) {
    for (String text : texts) {
      get(cluster.log("n1").append(text, 0, bytes(text)));
    }
  }

  private BackupRun run() throws IOException {
    return ClusterBackup.addTo(cluster.node("n1"), path);
  }

  /** Reads all that a restore of a log from the newest point needs. */
  private List<String> saved(String name) throws IOException {
    Point.Log log = folder.newest().orElseThrow().log(name).orElseThrow();
    Chain chain = folder.chain(log.chain());
    assertThat(chain.checkpoint(log.checkpoint()).marks().base().index() + 1)
        .isEqualTo(log.firstIndex());
    List<String> texts = new ArrayList<>();
    try (Chain.Reader reader = chain.reader()) {
      for (long index = log.firstIndex(); index <= log.cutIndex(); index++) {
        LogEntry entry = reader.read(index);
        for (long at = entry.header().firstOffset(); at < entry.header().endOffset(); at++) {
          texts.add(new String(entry.record(at).payloadBytes(), UTF_8));
        }
      }
    }
    return texts;
  }

  @Test
  void shouldCopyEachEntryOnceAndOnlyConfirmAnUnchangedPoint() throws IOException {
    cluster.bootstrap("n1");
    append("a", "b");
    assertThat(run().addedRecords()).isEqualTo(2);
    append("c");

    BackupRun second = run();
    soon(() -> run().addedBytes() == 0);
    String point = folder.newest().orElseThrow().file().name();
    BackupRun idle = run();

    assertThat(second.addedRecords()).isEqualTo(1);
    assertThat(saved(LOG)).containsExactly("a", "b", "c");
    assertThat(idle.addedBytes()).isZero();
    assertThat(idle.point()).isEqualTo(point);
    assertThat(folder.newest().orElseThrow().completeMillis())
        .isEqualTo(idle.time().toEpochMilli());
  }

  private BackupStatus status(String id) {
    return NodeInternals.of(cluster.node(id)).report().backup().orElseThrow();
  }

  @Test
  void shouldTakeOverWhenTheWriterStops() throws IOException {
    cluster.configure = builder -> builder.backup(path, OFTEN);
    cluster.bootstrap("n1", "n2", "n3");
    append("a");
    soon(() -> status("n1").isHealthy() && saved(LOG).size() == 1);
    String writer = folder.newest().orElseThrow().file().member();
    String other = writer.equals("n1") ? "n2" : "n1";

    cluster.stop(writer);
    TestCluster.repeated(() -> cluster.log(other).append("b", 0, bytes("b")));

    soon(() -> status(other).isHealthy() && saved(LOG).equals(List.of("a", "b")));
    assertThat(status(other).newestPoint()).isPresent();
  }

  @Test
  void shouldNeitherDelayAppendsNorTheCloseWhileTheFolderHangs() throws Exception {
    cluster.configure = builder -> builder.backup(path, OFTEN);
    cluster.bootstrap("n1");
    soon(() -> status("n1").isHealthy());
    // Opening a named pipe blocks until its other end is opened.
    Path pipe =
        Files.createDirectory(path.resolve("points/999999999999-0")).resolve("999999999999-0-n1");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    try {
      soon(() -> !status("n1").isHealthy());

      append("a");
      get(CompletableFuture.runAsync(() -> cluster.stop("n1")));
    } finally {
      FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
    }
  }

  @Test
  void shouldKeepTrimmedEntriesForTheFolderUntilTheDiskIsFull() throws IOException {
    try (TestCluster one = TestCluster.started(1)) {
      String id = one.awaitLeader();
      RaftLog log = one.log(id);
      byte[] large = new byte[10_000];
      new Random(1).nextBytes(large);
      get(log.append("p", 0, large));
      ClusterBackup.addTo(one.node(id), path);
      get(log.append("p", 1, large));
      get(log.trimBefore(2));
      // Wait for a deletion, which would have included the second record.
      soon(() -> one.stored(id).entries().stream().mapToLong(StoredEntry::recordCount).sum() < 2);

      assertThat(ClusterBackup.addTo(one.node(id), path).gaps()).isEmpty();
      assertThat(saved(LOG)).hasSize(2);

      get(log.append("p", 2, large));
      get(log.trimBefore(3));
      one.stored(id).fillTo(DiskSpace.Level.FULL);
      soon(() -> one.stored(id).entries().stream().allMatch(entry -> entry.recordCount() == 0));
      assertThat(ClusterBackup.addTo(one.node(id), path).gaps())
          .containsExactly(new BackupRun.Gap(LOG, 2, 3));
    }
  }

  @Test
  void shouldNotDelayAnErasure() throws IOException {
    cluster.bootstrap("n1");
    run();
    append("secret");
    get(cluster.log("n1").trimBefore(1));

    get(cluster.node("n1").eraseTrimmed(LOG, 1));

    assertThat(run().gaps()).containsExactly(new BackupRun.Gap(LOG, 0, 1));
  }

  @Test
  void shouldContainAStoredLogThatNoBuilderNamesUntilItIsDeleted(@TempDir Path zips)
      throws IOException {
    cluster.logs = List.of(LOG, "old");
    cluster.bootstrap("n1");
    get(cluster.node("n1").log("old").append("p", 0, bytes("a")));
    run();
    get(cluster.node("n1").log("old").append("p", 1, bytes("b")));
    cluster.stop("n1");
    cluster.logs = List.of(LOG);
    NodeInternals node = NodeInternals.of(cluster.start("n1"));
    cluster.awaitReady();

    run();
    ClusterBackup.export(cluster.node("n1"), zips.resolve("all"));

    assertThat(saved("old")).containsExactly("a", "b");
    assertThat(ClusterBackup.verify(zips.resolve("all")).logs())
        .extracting(log -> log.contents().logId() + " " + log.contents().endOffset())
        .containsExactly("old 2", LOG + " 0");
    assertThat(node.deleteUnconfiguredLog(LOG)).isFalse();
    assertThat(node.deleteUnconfiguredLog("old")).isTrue();
    assertThat(run().logs()).containsExactly(LOG);
    cluster.stop("n1");
    assertThat(NodeInternals.of(cluster.start("n1")).unconfiguredLogs()).isEmpty();
  }

  @Test
  void shouldDeleteAStoredLogOnlyOnceNoMemberNamesIt() {
    cluster.logs = List.of(LOG, "old");
    cluster.bootstrap("n1", "n2", "n3");
    cluster.logs = List.of(LOG);
    cluster.stop("n1");
    NodeInternals first = NodeInternals.of(cluster.start("n1"));

    assertThatIllegalStateException().isThrownBy(() -> first.deleteUnconfiguredLog("old"));

    List.of("n1", "n2", "n3").forEach(cluster::stop);
    List.of("n1", "n2", "n3").forEach(cluster::start);
    NodeInternals node = NodeInternals.of(cluster.node("n1"));
    await().ignoreExceptions().until(() -> node.deleteUnconfiguredLog("old"));
    assertThat(node.unconfiguredLogs()).isEmpty();
  }

  @Test
  void shouldListALogThatIsDeletedDuringTheBackupAsAnOmission() throws IOException {
    cluster.options = TestCluster.fast().compression(Compression.OFF).build();
    cluster.bootstrap("n1");
    get(cluster.log("n1").append("p", 0, new byte[200_000]));
    get(cluster.create("n1", "tenant").append("p", 0, bytes("a")));
    get(cluster.create("n1", "zone").append("p", 0, bytes("b")));
    Path file = path.resolve("all.zip");

    try (OutputStream out =
        new FilterOutputStream(Files.newOutputStream(file)) {
          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            get(cluster.node("n1").deleteLog("tenant"));
            out.write(bytes, from, length);
          }
        }) {
      ClusterBackup.exportTo(cluster.node("n1"), out);
    }

    ClusterBackup backup = ClusterBackup.verify(file);
    assertThat(backup.logs())
        .extracting(log -> log.contents().logId())
        .containsExactly(LOG, "zone");
    assertThat(backup.omissions())
        .containsExactly("log tenant is left out: it was deleted during the backup");
  }

  @Test
  void shouldAddPointsWhileLogsAreCreatedAndDeleted() throws IOException {
    cluster.bootstrap("n1");
    append("a");
    CompletableFuture<?> changes =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 10; i++) {
                get(cluster.create("n1", "tenant").append("p", 0, bytes("b")));
                get(cluster.node("n1").deleteLog("tenant"));
              }
            });

    for (int i = 0; i < 2_000 && !changes.isDone(); i++) {
      assertThat(run().logs()).contains(LOG);
    }

    get(changes);
    assertThat(saved(LOG)).containsExactly("a");
  }
}
