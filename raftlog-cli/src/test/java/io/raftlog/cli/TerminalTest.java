package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class TerminalTest {
  private static void assertExit(OutputStream out, Exit expected) {
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), Map.of());
    terminal.text("a line");
    assertThatThrownBy(terminal::flush)
        .isInstanceOfSatisfying(
            Failure.class, failure -> assertThat(failure.exit).isEqualTo(expected));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldRecognizeAClosedPipeInTheSystemsLanguage() throws Exception {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (OutputStream out = Channels.newOutputStream(pipe.sink())) {
      assertExit(out, Exit.PIPE_CLOSED);
    }
  }

  @Test
  void shouldReportOtherWriteFailures() throws IOException {
    OutputStream out = OutputStream.nullOutputStream();
    out.close();

    assertExit(out, Exit.FAILED);
  }
}
