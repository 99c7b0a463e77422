package io.raftlog;

/**
 * The log does not know this producer, and the sequence is not 0: the log has never seen the
 * producer, or has forgotten it. This call did not append the record. The log cannot tell whether
 * it holds earlier sequences, nor whether it holds this one from an earlier call with an unknown
 * outcome. Find out by reading the log, then begin again with sequence 0, preferably under a new
 * producer id.
 */
public final class UnknownProducerException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param producerId the producer's id
   * @param sequence the first sequence of the append
   */
  public UnknownProducerException(String producerId, long sequence) {
    super(
        "producer \"%s\" is not known (never seen, expired or evicted), so sequence %s cannot be deduplicated and was not appended by this call; check which records the log contains, then start again at sequence 0 with a new producer id"
            .formatted(producerId, sequence),
        null);
  }

  private UnknownProducerException(UnknownProducerException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new UnknownProducerException(this);
  }
}
