package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InputLinesTest {
  @Test
  void shouldSplitLinesThatCrossTheEndOfTheBuffer() throws IOException {
    for (int length = InputLines.BUFFER_BYTES - 2; length <= InputLines.BUFFER_BYTES; length++) {
      List<String> expected = List.of("a".repeat(length), "", "b".repeat(3 * length), "last");
      InputLines lines = lines(String.join("\n", expected), 3 * length);

      for (String line : expected) {
        assertThat(lines.isReady()).isTrue();
        assertThat(lines.next()).isEqualTo(line.getBytes(UTF_8));
      }
      assertThat(lines.isReady()).isFalse();
      assertThat(lines.next()).isNull();
    }
  }

  @Test
  void shouldTruncateALongLineToJustAboveTheLimit() throws IOException {
    assertThat(lines("a".repeat(1_000) + "\n", 10).next()).hasSizeBetween(11, 20);
  }

  private static InputLines lines(String input, int maxBytes) {
    OutputStream unread = OutputStream.nullOutputStream();
    return new InputLines(
        new Terminal(new ByteArrayInputStream(input.getBytes(UTF_8)), unread, unread, Map.of()),
        false,
        maxBytes);
  }
}
