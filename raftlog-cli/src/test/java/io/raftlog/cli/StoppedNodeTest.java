package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogBackup;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppedNodeTest {
  private final Shell shell = new Shell();

  @TempDir Path directory;
  @TempDir Path other;

  private static RaftLogNode start(Path data) {
    return start(data, "orders");
  }

  private static RaftLogNode start(Path data, String log) {
    return TestCluster.singleNode("n1")
        .storage(RocksDbStorage.at(data))
        .log(log, Shell.QUICK)
        .start();
  }

  private static void fill(RaftLog log) {
    log.append("p", 0, "first".getBytes(UTF_8)).join();
    log.appendMessages("p", 1, List.of(Message.ofText("second"), Message.ofText("third"))).join();
  }

  @Test
  void shouldReadADirectoryOnlyWhenItIsUnusedAndChangeNothing() throws IOException {
    try (RaftLogNode node = start(directory)) {
      fill(node.log("orders"));
      assertThat(shell.fails(Exit.FAILED, "verify", directory)).contains("in use");
    }
    List<String> before = fingerprint();
    Path file = other.resolve("file");

    assertThat(shell.ok("verify --json", directory)).contains("\"endOffset\":3");
    assertThat(shell.ok("dump --raw --from 2", directory, "orders")).isEqualTo("third\n");
    assertThat(shell.fails(Exit.FAILED, "dump", directory, "typo"))
        .contains("its logs are [orders]");
    shell.ok("export orders", file, "--dir", directory);

    assertThat(fingerprint()).isEqualTo(before);
    shell.ok("import --cluster new --id a", file, "--dir", other.resolve("a"));
    shell.ok("verify", other.resolve("a"));
    assertThat(shell.ok("dump --raw -n 2", other.resolve("a"), "orders"))
        .isEqualTo("first\nsecond\n");
  }

  @Test
  void shouldDetectCorruptionWithoutRepairingIt() throws IOException {
    try (RaftLogNode node = start(directory)) {
      fill(node.log("orders"));
    }
    Path wal = directory.resolve("wal/000001.wal");
    byte[] bytes = Files.readAllBytes(wal);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("second")] ^= 1;
    Files.write(wal, bytes);
    List<String> before = fingerprint();

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "verify", directory)).contains("000001.wal");
    assertThat(fingerprint()).isEqualTo(before);
  }

  @Test
  void shouldNotFormatAnEmptyDirectory() {
    assertThat(shell.fails(Exit.FAILED, "verify", directory))
        .contains("not a node's data directory");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @Tag("long")
  void shouldFindARuntimeLogByName() throws IOException {
    // The name is too long to fit in the id that the storage uses for the log.
    String name = "a".repeat(64);
    try (RaftLogNode node = start(directory)) {
      node.createLog(name, Shell.QUICK).join();
      node.deleteLog(name).join();
      fill(node.createLog(name, Shell.QUICK).join());
    }
    Path file = other.resolve("file");

    assertThat(shell.ok("verify", directory)).contains(name);
    assertThat(shell.ok("dump --raw -n 1", directory, name)).isEqualTo("first\n");
    shell.ok("export", name, file, "--dir", directory);
    assertThat(
            LogBackup.exportStopped(
                RocksDbStorage.at(directory), "test", "n1", name, other.resolve("same")))
        .isEqualTo(LogBackup.verify(file));
    assertThat(shell.fails(Exit.FAILED, "import --cluster test --id n1", file, "--dir", directory))
        .contains("already has");

    shell.ok("import --cluster test --id n1", file, "--dir", other.resolve("new"));
    try (RaftLogNode node = start(other.resolve("new"), name)) {
      assertThat(node.createLog(name).join().read(0).join().records()).hasSize(3);
    }
  }

  private List<String> fingerprint() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted().toList()) {
        int content = Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path));
        lines.add(path + " " + Files.getLastModifiedTime(path) + " " + content);
      }
    }
    return lines;
  }
}
