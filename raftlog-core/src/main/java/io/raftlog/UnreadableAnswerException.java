package io.raftlog;

/**
 * The command was applied, but its answer cannot be decoded on this node. For example, another
 * release has stored the answer for a request id. The machine goes on. Do not submit the command
 * again as a new request: it would be applied twice.
 */
public final class UnreadableAnswerException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** The command's offset. */
  private final long offset;

  /**
   * Creates the exception.
   *
   * @param offset the command's offset
   * @param cause what the codec has thrown
   */
  public UnreadableAnswerException(long offset, Throwable cause) {
    super(
        "the command at offset %s was applied, but its answer cannot be decoded: %s"
            .formatted(offset, cause),
        cause);
    this.offset = offset;
  }

  /**
   * Where the command is in the log.
   *
   * @return the offset; for a repeated request, that of its first command
   */
  public long offset() {
    return offset;
  }
}
