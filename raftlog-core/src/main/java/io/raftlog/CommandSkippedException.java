package io.raftlog;

/**
 * The command is in the log but has no effect, because an operator {@linkplain
 * Replicated#skip(long) skipped} it. Do not submit it again: it stopped the state machine on all
 * members.
 */
public final class CommandSkippedException extends RaftLogException {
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
            .formatted(offset),
        null);
    this.offset = offset;
  }

  private CommandSkippedException(CommandSkippedException original) {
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
    return new CommandSkippedException(this);
  }
}
