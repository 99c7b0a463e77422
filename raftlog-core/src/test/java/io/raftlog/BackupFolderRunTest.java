package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupFolderRunTest {
  private final ElasticCluster cluster = new ElasticCluster();
  @TempDir private Path path;
  private BackupFolder folder;

  @BeforeEach
  void start() {
    folder = new BackupFolder(path);
    cluster.bootstrap("n1");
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
    append("a", "b");
    assertThat(run().addedRecords()).isEqualTo(2);
    append("c");

    BackupRun second = run();
    BackupRun idle = run();

    assertThat(second.addedRecords()).isEqualTo(1);
    assertThat(saved(LOG)).containsExactly("a", "b", "c");
    assertThat(idle.addedBytes()).isZero();
    assertThat(idle.point()).isEqualTo(second.point());
    assertThat(folder.newest().orElseThrow().completeMillis())
        .isEqualTo(idle.time().toEpochMilli());
  }
}
