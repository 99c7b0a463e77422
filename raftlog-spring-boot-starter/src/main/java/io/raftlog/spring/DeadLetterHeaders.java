package io.raftlog.spring;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import java.util.Optional;

/**
 * Names the headers that a dead letter has after those of its record. Values are UTF-8 text.
 *
 * @deprecated use {@link DeadLetter}, which has the same names
 */
@Deprecated
public final class DeadLetterHeaders {
  /** The log of the record. */
  public static final String LOG = DeadLetter.LOG;

  /** The subscription whose listener failed. */
  public static final String SUBSCRIPTION = DeadLetter.SUBSCRIPTION;

  /** The record's offset, in decimal. */
  public static final String OFFSET = DeadLetter.OFFSET;

  /** Class and message of the last exception, cut at 1,000 characters. */
  public static final String EXCEPTION = DeadLetter.EXCEPTION;

  private DeadLetterHeaders() {}

  /** {@return the text of a record's last header with this name} */
  public static Optional<String> read(LogRecord record, String name) {
    return DeadLetter.header(record, name);
  }
}
