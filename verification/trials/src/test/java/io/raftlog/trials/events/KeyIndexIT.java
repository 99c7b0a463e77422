package io.raftlog.trials.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Scratch;
import io.raftlog.trials.CapturedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three processes that compete for the same keys with conditional appends. Meanwhile, one is
 * killed, one loses its key index, and one restarts with a corrupt index.
 */
@Tag("slow")
@Tag("full")
class KeyIndexIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String REBUILT = "the key index has failed, and is being rebuilt";

  private final Path directory;
  private final ProcessCluster cluster;

  KeyIndexIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    this.directory = directory;
    JavaProcess jvm = JavaProcess.QUICK.withNativeAccess().with("-Xmx256m");
    cluster =
        new ProcessCluster(directory, jvm, CounterMain.class, 3, new CapturedConsole().console());
  }

  @AfterEach
  void killAll() {
    cluster.killAll();
  }

  @Test
  void shouldKeepEveryHistoryThroughKillsAndDamagedIndexes() throws Exception {
    for (String id : List.of("n1", "n2", "n3")) {
      cluster.start(id).command("run 0");
    }
    cluster.await("appends on all members", LIMIT, () -> cluster.least("done") >= 10);

    // A clean close stores the index in table files, which are then corrupted.
    ChildProcess closed = cluster.node("n1");
    closed.command("pause");
    cluster.await("n1 to pause", LIMIT, () -> closed.told("paused") == 1);
    closed.command("close");
    cluster.await("n1 to close", LIMIT, () -> closed.told("closed") == 1);
    cluster.kill(closed);
    corruptTables(directory.resolve("n1/keys"));
    resume(closed);
    assertThat(directory.resolve("n1.log")).content().contains(REBUILT);

    ChildProcess killed = cluster.node("n2");
    cluster.kill(killed);
    resume(killed);

    ChildProcess emptied = cluster.node("n3");
    cluster.kill(emptied);
    Scratch.delete(directory.resolve("n3/keys"));
    assertThat(directory.resolve("n3/keys")).doesNotExist();
    resume(emptied);

    cluster.nodes().forEach(node -> node.command("pause"));
    cluster.await("the load to end", LIMIT, () -> cluster.least("paused") == 1);
    cluster.nodes().forEach(node -> node.command("check"));
    cluster.await("the checks", LIMIT, () -> cluster.least("events") >= 0);
    long requests = cluster.nodes().stream().mapToLong(node -> node.told("done")).sum();
    assertThat(cluster.nodes()).allSatisfy(n -> assertThat(n.told("events")).isEqualTo(requests));
  }

  /** Starts a member again. It retries the request that its last process may have completed. */
  private void resume(ChildProcess last) throws InterruptedException {
    long done = last.told("done");
    ChildProcess next = cluster.start(last.nodeId());
    next.command("run " + done);
    cluster.await("appends on " + next.nodeId(), LIMIT, () -> next.told("done") >= done + 10);
  }

  /** Flips a bit in the first data block of each table, which RocksDB reads only on demand. */
  private static void corruptTables(Path keys) throws IOException {
    List<Path> tables;
    try (Stream<Path> files = Files.walk(keys)) {
      tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
    assertThat(tables).isNotEmpty();
    for (Path table : tables) {
      byte[] bytes = Files.readAllBytes(table);
      bytes[100] ^= 1;
      Files.write(table, bytes);
    }
  }
}
