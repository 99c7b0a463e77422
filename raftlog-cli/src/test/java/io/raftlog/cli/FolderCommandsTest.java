package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.awaitCaughtUp;
import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ClusterBackup;
import io.raftlog.Consistency;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the commands that read a backup folder. */
@Timeout(120)
@Tag("slow")
class FolderCommandsTest {
  enum Kind {
    CLUSTER,
    ONE_LOG,
    UNDO_TRIMS
  }

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @TempDir Path root;
  private Path folder;
  private Path data;
  private RaftLogNode node;

  @BeforeEach
  void setUp() throws IOException {
    folder = Files.createDirectory(root.resolve("offsite"));
    data = root.resolve("data");
    start();
  }

  private void start() {
    node =
        cluster.start(
            cluster
                .builder("n1", "n1")
                .storage(RocksDbStorage.builder(data).logFileBytes(4 << 20).build())
                .log("orders", Shell.QUICK)
                .indexKeys("orders")
                .log("failed", Shell.QUICK));
    shell.connectTo(cluster.serve(node));
    until(node::isReady);
  }

  @ParameterizedTest
  @EnumSource
  void shouldContinueRequestIdsGroupsDeadLettersAndTheKeyIndex(Kind kind) throws IOException {
    request("first", "bad");
    request("second", "good");
    consumeAll();
    backUp();
    Instant before = moment();
    request("third", "late");
    consumeAll();
    node.log("orders").trimBefore(3).join();
    backUp();
    cluster.close();

    data = kind == Kind.CLUSTER ? root.resolve("new") : data;
    String options =
        switch (kind) {
          case CLUSTER -> "--cluster test --id n1";
          case ONE_LOG -> "--log orders --yes";
          case UNDO_TRIMS -> "--log orders --undo-trims --yes";
        };
    String output = shell.ok("restore " + options, folder, "--at", before, "--dir", data);
    start();

    assertThat(output.contains("raftlog backup %s --take-over".formatted(folder)))
        .isEqualTo(kind == Kind.CLUSTER);
    assertThat(request("second", "good")).isEqualTo(1);
    assertThat(node.events("orders").last("third").join().isPresent())
        .isEqualTo(kind == Kind.UNDO_TRIMS);
    assertThat(request("third", "late")).isEqualTo(2);
    assertThat(node.events("orders").last("first").join().map(LogRecord::text)).contains("bad");
    shell.ok("subscriptions replay orders mails failed --yes");
    handled.clear();
    consumeAll();
    assertThat(handled)
        .isEqualTo(kind == Kind.UNDO_TRIMS ? List.of("bad") : List.of("late", "bad"));
  }

  @Test
  void shouldPreviewSaveAndUndoTheRestoreOfOneLog() throws IOException {
    request("first", "good");
    consumeAll();
    node.log("failed").subscription("alerts").join().close();
    backUp();
    Instant before = moment();
    request("second", "bad");
    backUp();
    request("third", "good");
    consumeAll();
    cluster.close();
    Object[] arguments = {folder, "--at", before, "--dir", data};

    assertThat(shell.fails(Exit.USAGE, "restore --log orders", arguments))
        .contains("drops 2 acknowledged records from offset 1 on. Nothing was changed")
        .containsPattern("failed +alerts +0");
    assertThat(shell.ok("dump --raw", data, "orders")).hasLineCount(3);
    assertThat(shell.ok("restore --log orders --yes", arguments)).contains("is saved as");
    start();
    request("another key", "bad");
    backUp();
    String advice = shell.fails(Exit.FAILED, "read orders --raw --backup", folder.toUri());
    String earlier = advice.replaceAll("(?s).*--at (\\S+).*", "$1");
    assertThat(shell.ok("read orders --json --backup", folder, "--at", earlier))
        .contains("second")
        .doesNotContain("another key");
    assertThat(shell.ok("verify", folder)).containsPattern(earlier + " +2 +test#1");
    assertThat(shell.fails(Exit.FAILED, "subscriptions replay orders mails failed --yes"))
        .contains("does not contain the source records of 1 dead letter");

    cluster.close();
    shell.ok("restore --log orders --yes --dir", data, files("replaced", "").get(0));
    assertThat(shell.ok("dump --raw", data, "orders")).isEqualTo("good\nbad\ngood\n");
  }

  @Test
  void shouldReplayAgainWhatARestoreHasDropped() throws IOException {
    request("first", "bad");
    consumeAll();
    backUp();
    Instant before = moment();
    shell.ok("subscriptions replay orders mails failed --yes");
    backUp();
    cluster.close();
    shell.ok("restore --log orders --yes", folder, "--at", before, "--dir", data);
    start();

    shell.ok("subscriptions rewind failed replay/orders/mails 0 --yes");
    shell.ok("subscriptions replay orders mails failed --yes");

    assertThat(shell.ok("read orders --raw")).isEqualTo("bad\nbad\n");
  }

  @Test
  void shouldReadTrimmedRecordsOnlyFromTheFolder() throws IOException {
    Instant since = moment();
    request("first", "trimmed");
    Instant night = Instant.now().plusMillis(300); // The time of a deleted record is an estimate.
    until(() -> System.currentTimeMillis() > night.toEpochMilli());
    request("second", "retained");
    Instant until = moment();
    backUp();
    node.log("orders").trimBefore(1).join();

    assertThat(shell.fails(Exit.FAILED, "read orders --since", since))
        .contains("records are missing", "retained");
    assertThat(shell.ok("read orders --raw --since", night)).isEqualTo("retained\n");
    node.eraseTrimmed("orders", 1).join();
    shell.fails(Exit.FAILED, "read orders --since", since);
    shell.ok("read orders --since", night);
    cluster.close();
    assertThat(shell.ok("read orders --raw --backup", folder, "--since", since, "--until", until))
        .isEqualTo("trimmed\nretained\n");
    assertThat(shell.ok("read orders --json --key first --backup", folder))
        .hasLineCount(1)
        .contains("\"trimmed\"");
  }

  @Test
  void shouldNameACorruptedPartAndNeverSkipIt() throws IOException {
    request("first", "good");
    backUp();
    request("second", "good");
    backUp();
    String point = shell.ok("verify", folder).replaceAll("(?s).*orders .* (\\d{12}-\\S+).*", "$1");
    List<Path> parts =
        files("logs", ".part").stream()
            .filter(file -> file.toString().contains("orders_"))
            .toList();
    Path part = parts.get(parts.size() - 1);
    byte[] bytes = Files.readAllBytes(part);
    bytes[bytes.length / 2]++;
    Files.write(part, bytes);
    Object[] arguments = {folder, "--at", point, "--dir", root.resolve("new")};

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "verify", folder)).contains(part.toString());
    assertThat(shell.fails(Exit.FAILED, "restore --cluster test --id n1", arguments))
        .contains(part.toString());
    assertThat(root.resolve("new")).doesNotExist();

    backUp();
    shell.ok("verify", folder);
    assertThat(shell.ok("restore --cluster test --id n1", arguments)).contains("--at " + point);
  }

  private long request(String key, String text) {
    return node.events("orders").appendRequest(key, Message.ofText(text).withTextKey(key)).join();
  }

  private void consumeAll() {
    ConsumerFeed feed =
        node.log("orders")
            .consume(
                "mails",
                OrdersNodeTest.ONE_ATTEMPT,
                record -> {
                  handled.add(record.text());
                  if (record.text().equals("bad")) {
                    throw new IllegalStateException("cannot send");
                  }
                });
    try (feed) {
      node.log("orders").endOffset(Consistency.LINEARIZABLE).join();
      awaitCaughtUp(node.log("orders"), "mails");
    }
  }

  private void backUp() throws IOException {
    ClusterBackup.addTo(node, folder);
  }

  private List<Path> files(String directory, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve(directory))) {
      return all.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
          .sorted()
          .toList();
    }
  }

  /** Returns a time that lies strictly between what happens before and after the call. */
  private static Instant moment() {
    long millis = System.currentTimeMillis() + 1;
    until(() -> System.currentTimeMillis() > millis);
    return Instant.ofEpochMilli(millis);
  }
}
