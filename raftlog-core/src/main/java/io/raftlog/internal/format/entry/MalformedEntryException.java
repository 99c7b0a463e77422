package io.raftlog.internal.format.entry;

/** Thrown for bytes that are not a valid entry: corrupted, truncated, or of an unknown format. */
public class MalformedEntryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what did not match
   */
  public MalformedEntryException(String message) {
    super(message);
  }
}
