package io.raftlog;

import io.raftlog.internal.shared.RedactedException;

/**
 * The command was applied, but this node cannot decode its response, for example because the
 * request is a retry and another release of the application encoded the stored response. The state
 * machine keeps running. Do not submit the command with a new request id, or it is applied twice.
 */
public final class UnreadableAnswerException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** The command's offset. */
  private final long offset;

  /**
   * Creates the exception.
   *
   * @param offset the command's offset
   * @param cause what the codec has thrown; only its class and stack trace are shown, because its
   *     message can quote the response
   */
  public UnreadableAnswerException(long offset, Throwable cause) {
    super(
        "the command at offset %s was applied, but its answer cannot be decoded: %s"
            .formatted(offset, cause.getClass().getName()),
        RedactedException.of(cause));
    this.offset = offset;
  }

  private UnreadableAnswerException(UnreadableAnswerException original) {
    super(original);
    this.offset = original.offset;
  }

  /**
   * Returns the command's offset in the log.
   *
   * @return the offset; for a retried request, the offset of the original command
   */
  public long offset() {
    return offset;
  }

  /** {@return {@code UNKNOWN}, because the command is in the log; see {@link Failure#effect}} */
  @Override
  public Fate fate() {
    return Fate.UNKNOWN;
  }

  @Override
  RaftLogException rethrown() {
    return new UnreadableAnswerException(this);
  }
}
