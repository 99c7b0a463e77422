package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.Consistency;
import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.Retention;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.table.Table;
import io.raftlog.table.internal.TableAccess;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the recipe for watching a key in docs/use/table.md. {@link DocumentedCodeTest} checks that
 * the snippet matches the page.
 */
@Tag("slow")
class FollowingRecipesTest {
  private final PrintStream out = System.out;
  private final PrintStream err = System.err;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final List<String> seen = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureOutput() {
    System.setOut(new PrintStream(printed, true, UTF_8));
    System.setErr(System.out);
  }

  @AfterEach
  void restoreOutput() {
    System.setOut(out);
    System.setErr(err);
    out.print(printed.toString(UTF_8));
  }

  private List<String> linesWith(String text) {
    return printed.toString(UTF_8).lines().filter(line -> line.contains(text)).toList();
  }

  @Test
  @Tag("full") // waits for the 10-second timeout of a read
  void shouldWatchAKeyThroughAChangeDuringTheCallbackAndAPartition() throws InterruptedException {
    LogOptions options = TestCluster.quickOptions().appendTimeout(Duration.ofSeconds(2)).build();
    try (TestCluster cluster = TestCluster.builder().log("shared", options).start()) {
      List<Table> tables =
          cluster.nodes().stream().map(node -> Table.host(node, "shared")).toList();
      RaftLogNode watching = cluster.nodes().get(0);
      Table writer = tables.get(1);
      cluster.await(writer.put("limit", "100"));
      Consumer<Table.Entry> onChange =
          entry -> {
            seen.add(entry.version() == 0 ? "absent" : entry.text());
            if (seen.size() == 1) {
              writer.put("limit", "200").join();
            } else if (seen.size() == 2) {
              // Another key's record makes the watcher read again, when it has no leader.
              tables.get(0).put("other", "1").join();
              cluster.partition(watching);
            }
          };
      Thread watcher = startWatcher(tables.get(0), onChange);
      try {
        cluster.await(() -> seen.size() == 2 && !linesWith("retrying the watch").isEmpty());
        cluster.await(writer.remove("limit"));
        cluster.heal();

        cluster.awaitAsserted(() -> assertThat(seen).containsExactly("100", "200", "absent"));
      } finally {
        watcher.interrupt();
        watcher.join();
      }
    }
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWatchAKeyThroughATrim(boolean onClient) throws InterruptedException {
    var soon = await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));
    try (RaftLogNode node = MemoryNode.start();
        RaftLogClient client = hostTableAndConnect(node)) {
      Table writer = Table.of(node, "shared");
      RaftLog log = node.log("shared");
      writer.put("limit", "100").join();
      CompletableFuture<Boolean> trimmed = new CompletableFuture<>();
      Thread watcher =
          startWatcher(
              onClient ? Table.of(client, "shared") : writer,
              entry -> {
                seen.add(entry.text());
                trimmed.join();
              });
      try {
        soon.until(() -> !seen.isEmpty());
        writer.put("limit", "200").join();
        long end = log.endOffset(Consistency.LINEARIZABLE).join();
        soon.until(
            () -> {
              writer
                  .put("other", new byte[32 * 1024])
                  .join(); // causes snapshots, which allow a trim
              return log.status().startOffset() >= end;
            });
        trimmed.complete(true);

        soon.untilAsserted(() -> assertThat(seen).containsExactly("100", "200"));
        assertThat(linesWith("retrying the watch"))
            .anyMatch(line -> line.contains("OffsetTrimmedException"));
        writer.put("limit", "300").join();
        soon.untilAsserted(() -> assertThat(seen).containsExactly("100", "200", "300"));
      } finally {
        trimmed.complete(true);
        watcher.interrupt();
        watcher.join();
      }
    }
  }

  /** Returns a client that has only the permissions that the page lists. */
  private static RaftLogClient hostTableAndConnect(RaftLogNode node) {
    node.createLog("shared", TestCluster.quickOptions().retention(Retention.NEEDED).build()).join();
    Table.host(node, "shared");
    ClientRights rights =
        ClientRights.of("watcher")
            .allow(ClientRights.Action.SUBMIT, "shared")
            .allow(ClientRights.Action.ASK, "shared", "*")
            .allow(ClientRights.Action.READ, "shared");
    MemoryNetwork port = new MemoryNetwork();
    node.serveClients(port.listen(), ClientAccess.ofToken(DrillService.TOKEN, rights));
    return RaftLogClient.builder()
        .cluster("test")
        .token(DrillService.TOKEN)
        .transport(port.dial("n1"))
        .start();
  }

  @Test
  @Tag("full")
  @RaftLogCluster(nodes = 3, logs = "shared")
  void shouldWatchAKeyOnAClientWhoseMemberCrashes(TestCluster cluster) throws InterruptedException {
    cluster.nodes().forEach(node -> Table.host(node, "shared"));
    RaftLogClient client = cluster.addClient();
    Table table = Table.of(client, "shared");
    cluster.await(table.put("limit", "100"));
    Thread watcher = startWatcher(table, entry -> seen.add(entry.text()));
    try {
      cluster.await(() -> !seen.isEmpty() && watcher.getState() == Thread.State.WAITING);

      cluster.kill(cluster.memberOf(client));
      cluster.await(Table.of(cluster.leader(), "shared").put("limit", "200"));

      cluster.awaitAsserted(() -> assertThat(seen).containsExactly("100", "200"));
    } finally {
      watcher.interrupt();
      watcher.join();
    }
  }

  private Thread startWatcher(Table table, Consumer<Table.Entry> onChange) {
    Thread watcher =
        new Thread(
            () -> {
              try {
                watch(table, TableAccess.instanceOf(table).log("shared"), "limit", onChange);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    watcher.start();
    return watcher;
  }

  // snippet watch
  void watch(Table table, RaftLog log, String key, Consumer<Table.Entry> onChange)
      throws InterruptedException {
    long version = -1;
    while (!Thread.currentThread().isInterrupted()) {
      try {
        long end = log.endOffset(Consistency.LINEARIZABLE).get(); // must precede the key's read
        Table.Entry entry = table.get(key).get();
        if (entry.version() != version) {
          version = entry.version();
          onChange.accept(entry);
        }
        log.read(end, ReadOptions.DEFAULT.withWaitFor(Duration.ofSeconds(30))).get();
      } catch (ExecutionException e) { // for example, the log has no leader or was trimmed
        System.err.println("retrying the watch of " + key + ": " + e.getCause());
        Thread.sleep(1_000);
      }
    }
  }
  // end
}
