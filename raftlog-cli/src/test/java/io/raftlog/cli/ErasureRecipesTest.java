package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.Codec;
import io.raftlog.Compression;
import io.raftlog.Decider;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the recipes of docs/operate/erasure.md, and searches the member's files. */
@Tag("slow")
class ErasureRecipesTest {
  private static final String SECRET = "Ada Lovelace, 12 St James's Square";

  /** Compression could hide the secret from the search. */
  private static final LogOptions UNCOMPRESSED =
      LogOptions.builder().compression(Compression.OFF).build();

  /** Stores one value, and responds with the previous value. */
  private static final class Register implements StateMachine {
    private byte[] value = {};

    @Override
    public byte[] apply(LogRecord command) {
      byte[] previous = value;
      value = command.payloadBytes();
      return previous;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.write(value);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      value = in.readAllBytes();
    }
  }

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  @TempDir private Path directory;
  private RaftLogNode node;

  private void start(String log) {
    node =
        cluster.start(
            TestCluster.singleNode("n1")
                .storage(RocksDbStorage.at(directory))
                .log(log, UNCOMPRESSED)
                .indexKeys("snapshots")
                .indexKeys("tenant"));
    shell.connectTo(cluster.serve(node));
    shell.ok("status --wait 30s");
  }

  private boolean stopAndFindSecret() throws IOException {
    cluster.close();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
          return true;
        }
      }
    }
    return false;
  }

  private String offsetPrintedBy(String command) {
    return shell.ok(command).replaceAll("(?s).*offset (\\d+).*", "$1");
  }

  private void storeAndRemoveSecret(StateOptions options) {
    start("people");
    Replicated<Register> register = node.replicated("people", Register::new, options);
    register.submit("store", SECRET.getBytes(ISO_8859_1)).join();
    register.submit("remove", new byte[1]).join();
  }

  private void eraseOldSnapshots() {
    String first = offsetPrintedBy("machine snapshot people");
    shell.ok("trim people --yes --before", offsetPrintedBy("machine snapshot people"));
    shell.ok("erase people --before", first);
  }

  @Test
  void shouldKeepAResponseThatHasNotExpired() throws IOException {
    storeAndRemoveSecret(StateOptions.DEFAULT);

    eraseOldSnapshots();

    assertThat(stopAndFindSecret()).isTrue();
  }

  @Test
  void shouldEraseAResponseThatHasExpiredOnAnIdleLog() throws IOException {
    Duration expiry = Duration.ofSeconds(1);
    storeAndRemoveSecret(StateOptions.DEFAULT.withRequestExpiry(expiry));
    long removedNanos = System.nanoTime();
    await().until(() -> System.nanoTime() - removedNanos > expiry.toNanos());

    eraseOldSnapshots();

    assertThat(stopAndFindSecret()).isFalse();
  }

  @Test
  void shouldEraseADecidersStateOnlyWithItsSnapshotLog() throws Exception {
    start("snapshots");
    node.createLog("tenant", UNCOMPRESSED).join();
    Decider<String> addresses =
        node.decider("tenant", () -> "", (address, event) -> event.text())
            .withSnapshots("snapshots", "v1", Codec.TEXT);
    addresses.decide("id", "a", "", address -> Collections.nCopies(101, Message.ofText(SECRET)));
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () ->
                addresses.state("a").equals(SECRET)
                    && node.events("snapshots").last("tenant/v1/a").join().isPresent());
    shell.ok("logs delete tenant --yes");
    shell.ok("erase --deleted-logs");
    assertThat(stopAndFindSecret()).isTrue();
    start("snapshots");

    shell.ok("erase snapshots --before", offsetPrintedBy("trim snapshots --before end --yes"));

    assertThat(stopAndFindSecret()).isFalse();
  }

  @Test
  void shouldEraseALogThatNoBuilderNamesAfterItsDeletion() throws IOException {
    start("people");
    shell.ok("append people", SECRET);
    cluster.close();
    start("orders");

    assertThat(shell.ok("logs delete people --yes")).contains("Log people is deleted");
    assertThat(shell.ok("erase --deleted-logs")).doesNotContain("[people]");

    assertThat(stopAndFindSecret()).isFalse();
  }

  @Test
  void shouldNameALogThatWasOnlyRemovedFromTheBuilder() throws IOException {
    start("people");
    shell.ok("append people", SECRET);
    cluster.close();
    start("orders");

    assertThat(shell.ok("erase --deleted-logs")).startsWith("n1: erased;").contains("[people]");
    assertThat(shell.ok("erase orders --before 0 --json"))
        .contains("\"unconfiguredLogs\":[\"people\"]");
    assertThat(stopAndFindSecret()).isTrue();
  }
}
