package io.raftlog.trials.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogOptions;
import io.raftlog.trials.CapturedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboxTrialTest {
  @TempDir Path directory;

  @Test
  void shouldRejectAMissingInputFile() {
    assertThat(rejectionMessage(directory.resolve("no").toString(), null, "2"))
        .contains("does not exist");
  }

  @Test
  void shouldRejectAnEmptyInput() throws IOException {
    Path empty = Files.createFile(directory.resolve("empty"));
    assertThat(rejectionMessage(empty.toString(), null, "2")).contains("is empty");
  }

  @Test
  void shouldRejectALineAboveTheMaximumPayloadSize() throws IOException {
    Path file = directory.resolve("long");
    Files.writeString(file, "x".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES + 1) + "\n");
    assertThat(rejectionMessage(file.toString(), null, "2")).contains("at most 1048576");
  }

  @Test
  void shouldRejectInvalidNumbers() {
    assertThat(rejectionMessage(null, "-5", "2"))
        .contains("records must be a number from 1 to", "\"-5\"");
    assertThat(rejectionMessage(null, "5", "many"))
        .contains("kills must be a number from 1 to", "\"many\"");
  }

  @Test
  void shouldMoveTheConsumerInTheMiddleOfTheKills() {
    assertThat(Action.plan(3))
        .isEqualTo(
            List.of(
                Action.KILL_PRODUCER,
                Action.KILL_CONSUMER,
                Action.MOVE_CONSUMER,
                Action.KILL_PRODUCER));
  }

  private static String rejectionMessage(
      @Nullable String file, @Nullable String records, String kills) {
    CapturedConsole captured = new CapturedConsole();
    assertThat(OutboxTrial.run(captured.console(), file, records, kills, null))
        .isEqualTo(OutboxTrial.BAD_INPUT);
    return captured.text();
  }
}
