package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.admin.internal.protocol.Words;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ArgumentsTest {
  private final Shell shell = new Shell();

  @Test
  @EnabledOnOs(OS.LINUX)
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void shouldNotCallAPipeCorrupted(@TempDir Path folder) throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    String member = " --cluster test --id n1 --dir " + folder.resolve("data");

    for (String command : List.of("verify", "restore" + member, "import" + member)) {
      assertThat(shell.fails(Exit.FAILED, command, pipe)).contains("save its content to a file");
    }
  }

  @Test
  void shouldRejectARestoreWhoseOptionsDoNotFit(@TempDir Path folder) {
    Map.of(
            "--cluster test", "needs --cluster NAME and --id ID",
            "--log orders", "--log needs --at",
            "--undo-trims", "--undo-trims needs --log",
            "--log orders --at 1h", "another time for each member",
            "--log orders --at 14:01", "neither a restore point nor")
        .forEach(
            (options, problem) ->
                assertThat(shell.fails(Exit.USAGE, "restore " + options, folder, "--dir", folder))
                    .contains(problem));
  }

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
  void shouldInspectOnlyTheCommandThatRuns() {
    assertThat(inspected("read orders")).containsExactly("read");
    assertThat(inspected("--json --ca status read orders")).containsExactly("read");
    assertThat(inspected("groups list")).containsExactly("subscriptions", "groups");
    for (String words : List.of("--help", "stauts", "--version --help read")) {
      assertThat(inspected(words)).as(words).contains("status", "read", "verify");
    }
  }

  private static Set<String> inspected(String words) {
    OutputStream unread = OutputStream.nullOutputStream();
    Terminal terminal = new Terminal(InputStream.nullInputStream(), unread, unread, Map.of());
    return Main.parserFor(terminal, words.split(" ", -1)).getSubcommands().keySet();
  }

  @Test
  void shouldPrintTimesWithThreeDecimalsInUtc() {
    assertThat(Values.time(0)).isEqualTo("1970-01-01T00:00:00.000Z");
    assertThat(Values.time(1_769_860_800_120L)).isEqualTo("2026-01-31T12:00:00.120Z");
  }

  @Test
  void shouldNotPrintTheValueOfAnUnknownOption() {
    for (String words :
        List.of(
            "status --token=s3cr3t",
            "status --token s3cr3t",
            "status --token:s3cr3t",
            "--token s3cr3t status",
            "logs --token s3cr3t",
            "logs create a --token s3cr3t")) {
      assertThat(shell.fails(Exit.USAGE, words)).contains("'--token'").doesNotContain("s3cr3t");
    }
  }

  @Test
  void shouldRejectAnArgumentThatOnlyBeginsLikeTheHelpOption() {
    assertThat(shell.fails(Exit.USAGE, "append notes -5", "-hot water")).contains("put -- before");
    shell.fails(Exit.USAGE, "logs delete -hot");
  }

  @Test
  void shouldNotTakeAnOptionAsTheValueOfThePreviousOption() {
    for (String words :
        List.of(
            "append notes --key --raw",
            "read notes --key -nQ3x",
            "read notes -fH --local",
            "read notes --contains=-f --key --limit=3")) {
      assertThat(shell.fails(Exit.USAGE, words)).as(words).contains("=VALUE");
    }
  }

  @Test
  void shouldParseEveryTimeThatRaftlogPrints() {
    for (String time :
        List.of(
            "2027-01-09 19:32:50.058+01:00", "1799519570058", "000000000003-1799519570058-n1")) {
      assertThat(Values.instant(time)).as(time).isEqualTo("2027-01-09T18:32:50.058Z");
    }
    assertThat(Values.instant("2 hours ago")).isBefore(Values.instant("119m"));
  }

  @Test
  void shouldNameAnUnmountedOrZippedFolder(@TempDir Path folder) throws Exception {
    assertThat(shell.fails(Exit.FAILED, "verify", folder.toUri())).contains("is mounted");
    assertThat(shell.fails(Exit.FAILED, "verify", folder.resolve("shop"))).contains("is mounted");
    Path zip = folder.resolve("shop.zip");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      out.putNextEntry(new ZipEntry("shop/points/000000000001-499866/"));
    }

    for (String command : List.of("verify", "restore --cluster c --id n1 --dir " + folder)) {
      assertThat(shell.fails(Exit.FAILED, command, zip)).contains("a zipped backup folder");
    }
  }

  @Test
  void shouldRejectATimeWithoutAUtcOffset() {
    for (String local : List.of("2026-12-27 00:00", "2026-12-27T00:00", "2026-12-27 00:00:01.5")) {
      assertThatThrownBy(() -> Values.instant(local)).hasMessageContaining("UTC offset");
    }
    assertThat(Values.instant("2026-12-27 00:00Z")).isEqualTo(Values.instant("2026-12-27"));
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
  void shouldParseEveryPrintedDuration() {
    for (long millis :
        List.of(0L, 1L, 1_000L, 60_000L, 129_600_000L, 604_800_001L, Long.MAX_VALUE)) {
      Duration duration = Duration.ofMillis(millis);
      for (String text :
          List.of(
              Values.text(duration), Values.words(duration), duration.toString(), millis + " ms")) {
        assertThat(Values.duration(text)).as(text).isEqualTo(duration);
      }
    }
    assertThat(Values.duration(" 5 min ")).hasMinutes(5);
    assertThat(Values.duration("1,500 milliseconds")).hasMillis(1_500);
  }

  @Test
  void shouldRejectAmbiguousAndOverflowingDurations() {
    for (String wrong : List.of("1M", "1 month", "1,5h", "1.5h", "1 000s", "PT-1S", "PTS")) {
      assertThatThrownBy(() -> Values.duration(wrong)).hasMessageContaining("is not a duration");
    }
    for (String wrong :
        List.of("9".repeat(20) + "ms", Long.MAX_VALUE + "w", Long.MAX_VALUE + "s")) {
      assertThatThrownBy(() -> Values.duration(wrong)).hasMessageContaining("too long");
    }
  }

  @Test
  void shouldParseEveryPrintedSize() {
    for (int shift = 0; shift < 62; shift++) {
      assertThat(Values.bytes(Words.size(3L << shift))).isEqualTo(3L << shift);
    }
    assertThat(Values.bytes("900,000 bytes")).isEqualTo(900_000);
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
