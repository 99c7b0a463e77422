package io.raftlog.trials.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link Failover} with real sockets and disks. The leader loses its network and its disk at
 * the same instant.
 */
@Tag("long")
@Tag("full")
class FailoverIT {
  private final CapturedConsole captured = new CapturedConsole();

  @Test
  void shouldVerifyTheSample() {
    int exitCode = Failover.run(captured.console(), null, null);
    assertThat(exitCode).as(captured.text()).isZero();
    assertThat(captured.lastLine())
        .startsWith("{\"records\":2000,\"appended\":2000,\"duplicates\":")
        .contains("\"lost\":0,\"reordered\":0,\"failoverMillis\":")
        .endsWith("\"verified\":true}");
  }

  @Test
  void shouldVerifyEmptyBinaryAndHugeLinesPublishedRepeatedly(@TempDir Path directory)
      throws Exception {
    byte[] awkward =
        "\n\n\0\u00e4\r\n".repeat(3).concat("x".repeat(1 << 20)).getBytes(StandardCharsets.UTF_8);
    Path file = Files.write(directory.resolve("awkward"), awkward);
    int exitCode = Failover.run(captured.console(), file.toString(), "99");
    assertThat(exitCode).as(captured.text()).isZero();
    assertThat(captured.lastLine()).startsWith("{\"records\":99,\"appended\":99,");
  }

  @Test
  void shouldReportInvalidInput(@TempDir Path directory) {
    int missing = Failover.run(captured.console(), directory.resolve("no").toString(), null);
    assertThat(missing).isEqualTo(Failover.BAD_INPUT);
    int badCount = Failover.run(captured.console(), null, "-5");
    assertThat(badCount).isEqualTo(Failover.BAD_INPUT);
    assertThat(captured.text())
        .contains("no does not exist", "records must be a number from 1 to", "\"-5\"");
    assertThat(captured.lastLine()).startsWith("{\"records\":0,").endsWith("\"verified\":false}");
  }
}
