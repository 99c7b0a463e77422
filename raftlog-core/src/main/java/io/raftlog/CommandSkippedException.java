package io.raftlog;

/**
 * The command is in the log, but an operator has made all nodes leave it out, see {@link
 * Replicated#skip(long)}. It has no effect. Do not submit it again: it has stopped the machines.
 */
public final class CommandSkippedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** The command's offset. */
  private final long offset;

  /**
   * Creates the exception.
   *
   * @param offset the command's offset
   */
  public CommandSkippedException(long offset) {
    super(
        "the command at offset %s was skipped, because it stopped the state machine"
            .formatted(offset));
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
