package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.Bytes;
import io.raftlog.admin.internal.protocol.PrintedBytes;
import io.raftlog.admin.internal.protocol.RecordView;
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

  static String shownKey(Bytes key) {
    return PrintedBytes.key(key) + cut(key);
  }

  static String shown(Bytes value) {
    return PrintedBytes.value(value) + cut(value);
  }

  private static String cut(Bytes bytes) {
    return bytes.size() == null ? "" : "... (%s bytes)".formatted(bytes.size());
  }
}
