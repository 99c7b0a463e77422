package io.raftlog;

/**
 * The log does not know this producer id, and the sequence number is not 0. The id was never used,
 * has expired or was evicted. This call did not append the record, but the log can no longer tell
 * which earlier appends succeeded, including earlier attempts of this one. Read the log to find
 * out, then start again at sequence 0, preferably with a new producer id.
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
        "producer \"%s\" is not known (never seen, expired or evicted), so sequence %s cannot be deduplicated and was not appended by this call. Sequence numbers start at 0, so a new producer id must append 0 first. If this id has appended before, check which records the log contains, then start again at 0 with another id"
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
