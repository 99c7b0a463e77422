package io.raftlog.spring;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import java.util.Optional;

/**
 * The names of the headers that are added to a dead-letter record. Values are UTF-8 text.
 *
 * @deprecated use {@link DeadLetter}, which has the same names
 */
@Deprecated
public final class DeadLetterHeaders {
  /** The log of the original record. */
  public static final String LOG = DeadLetter.LOG;

  /** The subscription whose listener failed. */
  public static final String SUBSCRIPTION = DeadLetter.SUBSCRIPTION;

  /** The original record's offset, in decimal. */
  public static final String OFFSET = DeadLetter.OFFSET;

  /** Class and message of the last exception, truncated to 1,000 characters. */
  public static final String EXCEPTION = DeadLetter.EXCEPTION;

  private DeadLetterHeaders() {}

  /** {@return the text of a record's last header with this name} */
  public static Optional<String> read(LogRecord record, String name) {
    return DeadLetter.header(record, name);
  }
}
