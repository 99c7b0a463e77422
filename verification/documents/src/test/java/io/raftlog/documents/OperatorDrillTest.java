package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.cli.Main;
import io.raftlog.harness.Console;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows the documented operator procedures, using the command-line tool against three node
 * processes.
 */
@Tag("long")
@Tag("full")
@Tag("alone")
class OperatorDrillTest {
  private static final int PROBLEM_FOUND = 5;

  private final ProcessCluster cluster =
      new ProcessCluster("drill", DrillService.class, 3, Console.standard());

  private record Result(int exit, String output) {}

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void shouldFreeABlockedConsumerAndRestoreTheCluster() {
    assertThat(
            cluster.verify(
                () -> {
                  cluster.startMissing();
                  freeBlockedConsumer();
                  restoreFromBackup();
                }))
        .isTrue();
  }

  private void freeBlockedConsumer() throws IOException, InterruptedException {
    ok("append orders 1 bad 3");
    Result status =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> raftlog("status"), result -> result.output().contains("is blocked"));
    assertThat(status.exit()).isEqualTo(PROBLEM_FOUND);
    assertThat(status.output())
        .contains("group mails of log orders", "at offset 1", "NumberFormatException")
        .doesNotContain("Healthy");

    ok(status.output().replaceFirst("(?s).*: raftlog (subscriptions skip .*? --yes).*", "$1"));

    awaitPosition(3);
    assertThat(ok("status --wait 1m")).contains("Healthy");
  }

  private void restoreFromBackup() throws IOException, InterruptedException {
    ok("retention orders --keep-for 7d --max-size 50GiB --yes");
    ok("append stock 30");
    ok("machine snapshot stock");
    ok("trim stock --before 1 --yes");
    ok("append stock 12");
    Path file = cluster.directory().resolve("shop.zip");
    ok("backup", file);

    cluster.killAll();
    for (String id : cluster.addresses().keySet()) {
      Path data = cluster.directory().resolve(id);
      Scratch.delete(data);
      ok("restore --cluster shop --id " + id, "--dir", data, file);
    }
    cluster.startMissing();

    assertThat(ok("status --wait 1m")).contains("Healthy");
    assertThat(ok("read orders --raw").lines()).containsSequence("1", "bad", "3");
    assertThat(ok("retention orders")).containsPattern("7d .* 50.0 GiB");
    ok("append orders 4");
    awaitPosition(4);
    // Each node prints its stock after its mail count, so the counts are current after this wait.
    cluster.nodes().forEach(node -> node.command("stock"));
    cluster.await("the states", () -> cluster.least("stock") >= 0);
    assertThat(cluster.nodes().stream().mapToLong(node -> node.told("mails")).sum())
        .as("records handled since the restore")
        .isEqualTo(1);
    assertThat(cluster.nodes()).allMatch(node -> node.told("stock") == 42);
  }

  private void awaitPosition(long position) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(ok("subscriptions")).containsPattern("mails +" + position + " +0 "));
  }

  private String ok(String words, Object... more) throws IOException, InterruptedException {
    Result result = raftlog(words, more);
    assertThat(result.exit()).as("%s: %s", words, result.output()).isZero();
    return result.output();
  }

  private Result raftlog(String words, Object... more) throws IOException, InterruptedException {
    List<String> arguments =
        Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more).map(Object::toString))
            .toList();
    Path output = cluster.directory().resolve("raftlog.out");
    ProcessBuilder command =
        JavaProcess.QUICK
            .withNativeAccess()
            .running(Main.class.getName(), arguments)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    command.environment().keySet().removeIf(name -> name.startsWith("RAFTLOG_"));
    command.environment().put("RAFTLOG_TOKEN", DrillService.TOKEN);
    command
        .environment()
        .put(
            "RAFTLOG_NODES",
            cluster.nodes().stream()
                .map(node -> "127.0.0.1:" + node.told("port"))
                .collect(Collectors.joining(",")));
    Process process = command.start();
    try {
      return new Result(process.waitFor(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }
}
