package io.raftlog;

/**
 * An append's sequence number is ahead of the producer's next expected number, or a list overlaps
 * stored records only in part. Nothing from this call was or will be appended. Resend in order from
 * {@link #expectedSequence}. A leader reports a gap only after a quorum has confirmed its
 * leadership.
 */
public final class SequenceGapException extends RaftLogException {
  private static final long serialVersionUID = 1;

  private final long expectedSequence;

  /**
   * Creates the exception.
   *
   * @param producerId the producer's id
   * @param sequence the first sequence of the append
   * @param count how many records the append had
   * @param expectedSequence the producer's next sequence
   */
  public SequenceGapException(String producerId, long sequence, int count, long expectedSequence) {
    super(
        "producer \"%s\" appended sequence %s%s, but the log expects %s; nothing was stored, resend from %s%s"
            .formatted(
                producerId,
                sequence,
                count == 1 ? "" : " to " + (sequence + count - 1),
                expectedSequence,
                expectedSequence,
                sequence > expectedSequence
                    ? ". If several threads share this id, their calls arrive out of order; use a Producer, which assigns the sequence numbers"
                    : ""),
        null);
    this.expectedSequence = expectedSequence;
  }

  private SequenceGapException(SequenceGapException original) {
    super(original);
    this.expectedSequence = original.expectedSequence;
  }

  /**
   * Returns the sequence number that the log expects next from the producer.
   *
   * @return one more than the producer's last sequence that the leader knew to be committed when it
   *     rejected the append. If other appends were in flight, their records may be in the log by
   *     now; resending them gives duplicates, which are not stored again
   */
  public long expectedSequence() {
    return expectedSequence;
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new SequenceGapException(this);
  }
}
