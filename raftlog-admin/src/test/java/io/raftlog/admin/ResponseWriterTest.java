package io.raftlog.admin;

import static io.raftlog.admin.ResponseWriter.BUFFER_CHARS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import org.junit.jupiter.api.Test;

class ResponseWriterTest {
  @Test
  void shouldKeepTheOrderAndSurrogatePairsAtTheEndOfTheBuffer() throws IOException {
    String emoji = Character.toString(0x1F600);
    for (int length = BUFFER_CHARS - 3; length <= BUFFER_CHARS + 1; length++) {
      String text = "a".repeat(length);
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();

      try (Writer out = new ResponseWriter(bytes)) {
        out.write(text);
        out.write(emoji.charAt(0));
        out.write(emoji.charAt(1));
        out.write("-" + text + "-", 1, length);
        out.write(new char[] {'x', 'y', 'z'}, 1, 1);
        out.write("end");
      }

      assertThat(bytes.toString(UTF_8)).isEqualTo(text + emoji + text + "yend");
    }
  }
}
