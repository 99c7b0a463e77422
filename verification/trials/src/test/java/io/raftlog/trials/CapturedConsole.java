package io.raftlog.trials;

import io.raftlog.harness.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Captures the console output of an end-to-end test, for assertions. */
public final class CapturedConsole {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  public Console console() {
    return new Console(new PrintStream(bytes, true, StandardCharsets.UTF_8), false);
  }

  public String text() {
    return bytes.toString(StandardCharsets.UTF_8);
  }

  public String lastLine() {
    return text().lines().reduce("", (before, line) -> line);
  }
}
