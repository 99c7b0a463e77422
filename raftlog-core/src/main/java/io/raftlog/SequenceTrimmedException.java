package io.raftlog;

/**
 * A sequence number is already in use, and the log has trimmed its record, so the log cannot tell
 * whether this append is a retry. The call stored nothing. If it was a retry, the record was
 * appended earlier, and you can continue with the next sequence number. If it was a new record,
 * append it with an unused sequence number; {@link Producer#lastSequence} returns the last used
 * number.
 */
public final class SequenceTrimmedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param producerId the producer's id
   * @param sequence the first sequence number of the append
   */
  public SequenceTrimmedException(String producerId, long sequence) {
    super(
        "producer \"%s\" has already used sequence %s, and the stored record was trimmed, so this append cannot be compared with it and stored nothing. Continue after log.producer(id).lastSequence(), or use another id for new records"
            .formatted(producerId, sequence),
        null);
  }

  private SequenceTrimmedException(SequenceTrimmedException original) {
    super(original);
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
