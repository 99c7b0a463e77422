package io.raftlog;

/**
 * Processes the records of a consumer group. It runs on one of raftlog's threads, and may block.
 *
 * @param <T> a record, or a list of records
 */
@FunctionalInterface
public interface ConsumeHandler<T> {
  /**
   * Processes a record or a batch. The offset is committed afterwards, so the effect must be
   * durable when this method returns.
   *
   * @param input the record or batch, which may have been delivered before, here or on another
   *     instance
   * @throws Exception if processing failed; the input is redelivered after a backoff
   */
  void handle(T input) throws Exception;
}
