package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the effects of command-line options that need only one node. */
@Tag("slow")
class OptionsTest extends OrdersNodeTest {
  @TempDir Path folder;

  @Test
  void shouldAppendAWholeFileAsOneRecord() throws IOException {
    byte[] bytes = {'a', '\r', '\n', 0, -1, '\n'};
    Path file = Files.write(folder.resolve("payload"), bytes);

    shell.ok("append orders --file", file);
    shell.ok("append orders --file", Files.createFile(folder.resolve("empty")));

    assertThat(shell.fails(Exit.USAGE, "append orders text --file", file))
        .contains("cannot be combined");
    assertThat(shell.fails(Exit.FAILED, "append orders --file", folder.resolve("absent")))
        .contains("absent", "Nothing was appended");
    assertThat(orders.read(0).join().records())
        .map(LogRecord::payloadBytes)
        .containsExactly(bytes, new byte[0]);
  }

  @Test
  void shouldContinueAProducerAtTheGivenSequence() {
    shell.ok("append orders --producer p a b");

    assertThat(shell.ok("append orders --producer p --sequence 1 b c"))
        .contains("Appended 1 record", "already had 1");
    assertThat(shell.fails(Exit.FAILED, "append orders --producer p x y z w"))
        .contains("Nothing was appended");

    assertThat(shell.fails(Exit.USAGE, "append orders --sequence 3 d"))
        .contains("needs --producer");
    assertThat(orders.read(0).join().records())
        .map(record -> record.sequence() + record.text())
        .containsExactly("0a", "1b", "2c");
  }

  @Test
  void shouldPreferTheTokenFileToTheEnvironment() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), Shell.TOKEN + "\n");
    shell.environment.put(
        "RAFTLOG_TOKEN_FILE",
        Files.writeString(folder.resolve("old"), Shell.TOKEN + "0").toString());

    shell.fails(Exit.DENIED, "read orders");
    shell.ok("read orders --token-file", file);
  }

  @Test
  void shouldSelectRecordsByOffsetCountAndHeader() {
    shell.ok("append orders --header region=eu a b");
    shell.ok("append orders -H region=us c");

    assertThat(shell.ok("read orders --raw --from 1 --limit 1")).isEqualTo("b\n");
    assertThat(shell.ok("read orders --raw --header region=eu")).isEqualTo("a\nb\n");
    assertThat(shell.ok("tail orders --raw --last 2")).isEqualTo("b\nc\n");
    assertThat(shell.fails(Exit.USAGE, "read orders --follow --until 1h"))
        .contains("cannot be combined");
  }

  @Test
  void shouldLimitTheListedDeadLetters() {
    var unused = consume(ONE_ATTEMPT);
    shell.ok("append orders bad1 bad2");
    awaitCaughtUp(orders, "mails");

    assertThat(shell.ok("subscriptions dead-letters orders mails --json")).contains("bad1", "bad2");
    assertThat(shell.ok("subscriptions dead-letters orders mails --json --limit 1"))
        .contains("bad1")
        .doesNotContain("bad2");
  }
}
