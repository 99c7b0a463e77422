package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import java.util.Optional;

/** Names the headers that a dead letter has after those of its record. Values are UTF-8 text. */
public final class DeadLetterHeaders {
  /** The log of the record. */
  public static final String LOG = "raftlog-source-log";

  /** The subscription whose listener failed. */
  public static final String SUBSCRIPTION = "raftlog-source-subscription";

  /** The record's offset, in decimal. */
  public static final String OFFSET = "raftlog-source-offset";

  /** Class and message of the last exception, cut at 1,000 characters. */
  public static final String EXCEPTION = "raftlog-exception";

  private DeadLetterHeaders() {}

  /** {@return the text of a record's last header with this name} */
  public static Optional<String> read(LogRecord record, String name) {
    return record.headers().stream()
        .filter(header -> header.name().equals(name))
        .reduce((earlier, later) -> later)
        .map(header -> UTF_8.decode(header.value()).toString());
  }
}
