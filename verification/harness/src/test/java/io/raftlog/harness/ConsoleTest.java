package io.raftlog.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ConsoleTest {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

  @Test
  void shouldPrintPlainLinesWhereThereIsNoTerminal() {
    Console console = new Console(out, false);
    console.say("%,d records", 1_000);
    console.update("half");
    console.erase();
    console.print("{}");
    assertThat(printed().lines())
        .satisfiesExactly(
            line -> assertThat(line).endsWith(" s  1,000 records"),
            line -> assertThat(line).endsWith(" s  half"),
            line -> assertThat(line).isEqualTo("{}"));
    assertThat(printed()).doesNotContain("\r", "\u001b");
  }

  @Test
  void shouldUpdateOneLineOnATerminal() {
    Console console = new Console(out, true);
    console.update("half");
    console.update("all");
    console.erase();
    console.print("{}");
    assertThat(printed())
        .containsPattern("^\r\u001b\\[K.*half\r\u001b\\[K.*all\r\u001b\\[K\\{}\n$");
  }

  private String printed() {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
