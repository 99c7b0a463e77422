package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.admin.internal.protocol.Bytes;
import io.raftlog.admin.internal.protocol.RecordView;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import picocli.CommandLine.Option;

/** The options that say how to print records. Owned by the main thread. */
final class RecordFormat {
  /**
   * The length to which summaries shorten keys, header values and payloads, except with {@code
   * --json}.
   */
  static final int SUMMARY_BYTES = 200;

  @Option(
      names = "--raw",
      description = "Print only the payloads, unescaped, each followed by a line feed.")
  boolean raw;

  void print(RecordView record, Terminal terminal) {
    if (raw && terminal.json) {
      throw new Failure(Exit.USAGE, "--raw and --json cannot be combined");
    } else if (raw) {
      terminal.raw(record.payload().decode());
    } else if (terminal.json) {
      terminal.data(record);
    } else {
      terminal.text(line(record));
    }
  }

  private static String line(RecordView record) {
    StringJoiner line = new StringJoiner("  ");
    line.add(Long.toString(record.offset())).add(Values.time(record.timestamp()));
    line.add(record.producer() + (record.sequence() < 0 ? "" : "#" + record.sequence()));
    Bytes key = record.key();
    if (key != null) {
      line.add("key=" + shownKey(key));
    }
    record
        .headers()
        .forEach(header -> line.add("[" + header.name() + "=" + shown(header.value()) + "]"));
    return line.add(shown(record.payload())).toString();
  }

  /** Shows a key as text, or else in the Base64 form that {@code --key} accepts. */
  static String shownKey(Bytes key) {
    return Objects.requireNonNullElseGet(key.text(), () -> "base64:" + key.base64()) + cut(key);
  }

  /** Shows a payload or header value as text with escapes, or in Base64 if it is mostly binary. */
  static String shown(Bytes value) {
    String base64 = value.base64();
    return base64 == null
        ? shownKey(value)
        : escapeBinary(Base64.getDecoder().decode(base64)).orElse("base64:" + base64) + cut(value);
  }

  private static String cut(Bytes bytes) {
    return bytes.size() == null ? "" : "... (%s bytes)".formatted(bytes.size());
  }

  /**
   * Decodes UTF-8, and writes each invalid byte or control character as a hexadecimal escape.
   * Returns empty if most bytes need an escape.
   */
  private static Optional<String> escapeBinary(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer valid = CharBuffer.allocate(bytes.length);
    StringBuilder text = new StringBuilder();
    int escapes = 0;
    while (in.hasRemaining()) {
      boolean isMalformed = decoder.decode(in, valid.clear(), true).isError();
      for (valid.flip(); valid.hasRemaining(); ) {
        char c = valid.get();
        if (c >= ' ' || c == '\n' || c == '\r' || c == '\t') {
          text.append(c);
        } else {
          text.append(escape((byte) c));
          escapes++;
        }
      }
      if (isMalformed) {
        text.append(escape(in.get()));
        escapes++;
      }
    }
    return escapes > bytes.length / 2 ? Optional.empty() : Optional.of(text.toString());
  }

  private static String escape(byte value) {
    return "\\x" + HexFormat.of().toHexDigits(value);
  }
}
