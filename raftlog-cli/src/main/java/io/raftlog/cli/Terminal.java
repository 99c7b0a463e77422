package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.Printable;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The streams and the environment of a command. Escapes all control characters, so that stored text
 * can neither control the terminal nor forge a line of output. Owned by the main thread.
 */
final class Terminal {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The minimum time before an unchanged progress line is printed again. */
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(30);

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "Print JSON, one object per line.")
  boolean json;

  final InputStream in;
  private final OutputStream out;
  private final PrintWriter err;
  private final Map<String, String> environment;
  private String lastProgress = "";
  private long progressNanos = System.nanoTime();

  Terminal(InputStream in, OutputStream out, OutputStream err, Map<String, String> environment) {
    this.in = new BufferedInputStream(in);
    this.out = new BufferedOutputStream(out);
    this.err = new PrintWriter(err, true, UTF_8);
    this.environment = environment;
  }

  /** Returns an option's value if it is set, and otherwise the value of an environment variable. */
  Optional<String> setting(@Nullable String option, String variable) {
    return option != null
        ? Optional.of(option)
        : Optional.ofNullable(environment.get(variable)).filter(value -> !value.isEmpty());
  }

  PrintWriter helpWriter() {
    return new PrintWriter(out, true, UTF_8);
  }

  /** Standard output, for a binary result. */
  OutputStream bytes() {
    return out;
  }

  /** Prints a human-readable line, unless {@code --json} is set. */
  void text(String line) {
    if (!json) {
      raw(Printable.of(line).getBytes(UTF_8));
    }
  }

  /** Prints a value as one line of JSON, if {@code --json} is set. */
  void data(Object value) {
    if (json) {
      raw(Printable.of(Protocol.JSON.toJson(value)).getBytes(UTF_8));
    }
  }

  /**
   * Prints rows as a table with aligned columns. {@code titles} holds the column titles, separated
   * by spaces.
   */
  void table(String titles, List<? extends List<?>> rows) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of(titles.split(" ", -1)));
    rows.forEach(row -> lines.add(row.stream().map(Terminal::cell).toList()));
    int[] widths = new int[lines.get(0).size()];
    lines.forEach(line -> Arrays.setAll(widths, i -> Math.max(widths[i], line.get(i).length())));
    for (List<String> line : lines) {
      StringBuilder padded = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        padded.append(line.get(i)).append(" ".repeat(widths[i] - line.get(i).length() + 2));
      }
      text(padded.toString().stripTrailing());
    }
  }

  static String cell(@Nullable Object value) {
    if (value instanceof Boolean yes) {
      return yes ? "yes" : "no";
    }
    return value instanceof Enum<?> constant
        ? constant.name().toLowerCase(Locale.ROOT)
        : Printable.of(Objects.toString(value, "-"));
  }

  /** Prints bytes as they are, and a line feed. */
  void raw(byte[] line) {
    try {
      out.write(line);
      out.write('\n');
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private static Failure unwritable(IOException e) {
    return new Failure(
        isBrokenPipe(e) ? Exit.PIPE_CLOSED : Exit.FAILED,
        "cannot write the output: " + e.getMessage());
  }

  /**
   * Whether a write failed because its reader has gone. Java reports only the system's message,
   * which may be translated, so this method breaks a pipe of its own and compares the messages.
   */
  private static boolean isBrokenPipe(IOException failure) {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        sink.write(ByteBuffer.allocate(1));
      }
      return false;
    } catch (IOException brokenPipe) {
      return Objects.equals(brokenPipe.getMessage(), failure.getMessage());
    }
  }

  /** Prints a remark to standard error. */
  void note(String line) {
    flush();
    err.println("raftlog: " + Printable.of(line));
  }

  /**
   * Prints a progress line to standard error, at most every two seconds, and not during the
   * command's first two seconds. An unchanged line is repeated only every 30 seconds.
   */
  void progress(String line) {
    if (System.nanoTime() - progressNanos
        >= (line.equals(lastProgress) ? REMINDER_NANOS : PROGRESS_NANOS)) {
      lastProgress = line;
      progressNanos = System.nanoTime();
      note(line);
    }
  }

  /**
   * Whether {@link #progress} would print a changed line now, so that a busy loop need not format
   * one.
   */
  boolean isProgressDue() {
    return System.nanoTime() - progressNanos >= PROGRESS_NANOS;
  }

  /** Prints a failure to standard error, and returns its exit code. */
  int fail(Failure failure) {
    record Report(Exit error, String message) {}
    String message = Failure.describe(failure);
    if (failure.exit != Exit.PIPE_CLOSED) {
      err.println(
          Printable.of(
              json
                  ? Protocol.JSON.toJson(new Report(failure.exit, message))
                  : "raftlog: " + message));
    }
    return failure.exit.code;
  }
}
