package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  private final Shell shell = new Shell();

  @Test
  void shouldPrintTheVersionAndHelpWithoutRunningACommand() {
    shell.environment.clear();

    assertThat(shell.ok("--version")).startsWith("raftlog ").hasLineCount(1);
    assertThat(shell.ok("--help")).isEqualTo(shell.ok("help"));
    assertThat(shell.ok("append -h")).contains("--producer");
    assertThat(shell.ok("members replace --help")).contains("OLD-ID");
  }

  @Test
  void shouldPrintHelpAndSuggestACommandForATypo() {
    assertThat(shell.ok("help")).contains("Exit codes");
    assertThat(shell.ok("help append")).contains("--producer");
    assertThat(shell.fails(Exit.USAGE, "stauts")).contains("did you mean status");
    assertThat(shell.fails(Exit.USAGE, "help stauts")).contains("did you mean status");
    assertThat(shell.fails(Exit.USAGE, "consumers")).contains("did you mean subscriptions?");
    assertThat(shell.fails(Exit.USAGE, "topics list")).contains("did you mean logs?");
    assertThat(shell.ok("help logs create")).contains("--max-size");
  }

  @Test
  void shouldParseHumanReadableSizes() {
    for (String size : List.of("10GB", "10GiB", "10 gb", "10G", "10Gi", "10737418240")) {
      assertThat(Values.bytes(size)).as(size).isEqualTo(10L << 30);
    }
    assertThat(Values.bytes("1.5K")).isEqualTo(1536);
    for (String size : List.of("1,5G", "1.5", "-1G", "9999999999T", "")) {
      assertThatThrownBy(() -> Values.bytes(size)).hasMessageContaining("is not a size");
    }
  }

  @Test
  void shouldParseDatesAndCompoundDurations() {
    assertThat(Values.duration("1h30m")).hasMinutes(90);
    assertThat(Values.duration("2w")).hasDays(14);
    assertThat(Values.duration("1m5ms")).hasMillis(60_005);
    assertThat(Values.instant("2026-12-27")).isEqualTo("2026-12-27T00:00:00Z");
    for (String wrong : List.of("1h30", "2026-02-30", "w", "")) {
      assertThatThrownBy(() -> Values.instant(wrong)).hasMessageContaining("neither an age");
    }
  }
}
