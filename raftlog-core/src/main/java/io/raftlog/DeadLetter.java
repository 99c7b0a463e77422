package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/**
 * Names the headers that a dead letter has after those of its record. Values are UTF-8 text. If a
 * record has no room for them, an empty record with these headers follows its copy.
 */
public final class DeadLetter {
  /** The log of the record. */
  public static final String LOG = "raftlog-source-log";

  /** The subscription whose handler failed. */
  public static final String SUBSCRIPTION = "raftlog-source-subscription";

  /** The record's offset, in decimal. */
  public static final String OFFSET = "raftlog-source-offset";

  /** Class and message of the last exception, cut at 1,000 characters. */
  public static final String EXCEPTION = "raftlog-exception";

  private DeadLetter() {}

  /**
   * Reads a header as text.
   *
   * @param record a dead letter
   * @param name the header's name
   * @return the value of the last header with that name
   */
  public static Optional<String> header(LogRecord record, String name) {
    return record.headers().stream()
        .filter(header -> header.name().equals(name))
        .reduce((earlier, later) -> later)
        .map(header -> UTF_8.decode(header.value()).toString());
  }
}
