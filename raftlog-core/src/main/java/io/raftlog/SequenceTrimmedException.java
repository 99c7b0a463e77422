package io.raftlog;

/**
 * A sequence number is already in use, and the log has trimmed its record, so the log cannot tell
 * whether this append is a retry. The call stored nothing. If it was a retry, the record was
 * appended earlier, and you can continue with the next sequence number. If it was a new record,
 * append it with {@link #nextSequence}.
 */
public final class SequenceTrimmedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  private final long nextSequence;

  /**
   * Creates the exception.
   *
   * @param producerId the producer's id
   * @param sequence the first sequence number of the append
   * @param nextSequence the producer's first unused sequence number, or -1 if it is not known
   */
  public SequenceTrimmedException(String producerId, long sequence, long nextSequence) {
    super(
        "producer \"%s\" has already used sequence %s, and the stored record was trimmed, so this append cannot be compared with it and stored nothing. Continue with %s, or use another id for new records"
            .formatted(
                producerId,
                sequence,
                nextSequence < 0 ? "an unused sequence" : "sequence " + nextSequence),
        null);
    this.nextSequence = nextSequence;
  }

  private SequenceTrimmedException(SequenceTrimmedException original) {
    super(original);
    this.nextSequence = original.nextSequence;
  }

  /**
   * Returns the producer's first unused sequence number, at which a replay can resume.
   *
   * @return the sequence number; -1 if it is not known, as for some calls of the Spring template
   */
  public long nextSequence() {
    return nextSequence;
  }

  @Override
  public Fate fate() {
    return Fate.UNKNOWN;
  }

  @Override
  RaftLogException rethrown() {
    return new SequenceTrimmedException(this);
  }
}
