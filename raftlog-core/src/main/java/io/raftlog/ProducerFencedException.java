package io.raftlog;

/**
 * Thrown when the producer id was registered again, on this or another node; only one writer at a
 * time may use an id. This call has not appended the record, and never will. Do not retry: the new
 * producer continues after the last sequence in the log. To take over again, register a new {@link
 * Producer}.
 */
public final class ProducerFencedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param producerId the id that was registered again
   * @param sequence the first sequence of the append
   */
  public ProducerFencedException(String producerId, long sequence) {
    super(
        "producer \"%s\" was fenced because its id has been registered again, so sequence %s was not appended; only one writer at a time may use a producer id"
            .formatted(producerId, sequence),
        null);
  }

  private ProducerFencedException(ProducerFencedException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new ProducerFencedException(this);
  }
}
