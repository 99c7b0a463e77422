package io.raftlog;

/**
 * The application's work on a record, or on a batch of records. It runs on a thread of the node,
 * and may block.
 *
 * @param <T> a record, or a list of them
 */
@FunctionalInterface
public interface ConsumeHandler<T> {
  /**
   * Does the work. The position is committed afterwards, so the effect must be durable on return.
   *
   * @param input what to work on; it may have been handled before, here or on another instance
   * @throws Exception to get the same input again after a pause
   */
  void handle(T input) throws Exception;
}
