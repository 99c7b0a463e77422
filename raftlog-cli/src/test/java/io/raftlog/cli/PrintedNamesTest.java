package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.shared.SuggestedCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("replaces System.err")
class PrintedNamesTest extends OrdersNodeTest {
  @Test
  void shouldRunTheSuggestedCommandForANameThatBeginsWithADash() {
    shell.ok("append orders a");
    orders.consume("-h", ONE_ATTEMPT, record -> {});
    awaitCaughtUp(orders, "-h");
    shell.ok("subscriptions pause -- orders -h");
    String resume = "subscriptions resume -- orders -h";

    assertThat(shell.ok("status")).contains("`raftlog " + resume + "`");
    assertThat(shell.fails(Exit.USAGE, resume + " --json")).contains("options before the --");
    shell.ok(resume);
    assertThat(shell.ok("status")).doesNotContain("resume");
  }

  @Test
  void shouldNotLetAGroupNameSplitALogLine() {
    shell.ok("append orders a");
    PrintStream original = System.err;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setErr(new PrintStream(logged, true, UTF_8));
    try {
      orders.consume(
          "first\nsecond",
          ONE_ATTEMPT,
          record -> {
            throw new IllegalStateException("cannot send");
          });
      until(() -> logged.toString(UTF_8).contains("second"));
    } finally {
      System.setErr(original);
    }

    assertThat(logged.toString(UTF_8))
        .contains("consumer=first\\nsecond")
        .doesNotContain("first\nsecond");
  }

  @Test
  void shouldQuoteNamesForTheShell() {
    assertThat(SuggestedCommand.of("subscriptions remove --yes", "orders", "Al's shop"))
        .isEqualTo("raftlog subscriptions remove orders 'Al'\\''s shop' --yes");
    assertThat(SuggestedCommand.of("subscriptions remove --yes", "-log", "outbox/shop"))
        .isEqualTo("raftlog subscriptions remove --yes -- -log outbox/shop");
    assertThat(SuggestedCommand.of("subscriptions resume", "orders", "a\n'é"))
        .isEqualTo("raftlog subscriptions resume orders $'a\\012\\047\\303\\251'");
  }
}
