package io.raftlog;

import java.util.List;

/**
 * A {@link Producer} whose appends block until they have an outcome, without a time limit. Created
 * by {@link Producer#blocking}. Thread-safe; concurrent appends are numbered in an unspecified
 * order.
 *
 * <p>As with {@link BlockingRaftLog}, exceptions are thrown unwrapped, appends do not wait for
 * capacity, and the methods must not be called from a future's callback. {@link
 * InterruptedException} is thrown only after the append has started, even if the thread was already
 * interrupted. That append keeps its sequence number and continues in the background. Later appends
 * follow it, and {@link #lastSequence} shows when it is in the log.
 */
public interface BlockingProducer extends AutoCloseable {
  /**
   * Returns the producer id.
   *
   * @return the id with which it was registered
   */
  String id();

  /**
   * Appends one record; see {@link Producer#append(byte[])}.
   *
   * @param payload may be empty
   * @return the record's offset
   * @throws RaftLogException when the append failed; {@link RaftLogException#fate} says whether the
   *     record may be in the log
   * @throws InterruptedException when the thread was interrupted; the append continues in the
   *     background
   */
  AppendResult append(byte[] payload) throws InterruptedException;

  /**
   * Appends one message; see {@link Producer#append(Message)}.
   *
   * @param message payload, key and headers
   * @return the record's offset
   * @throws RaftLogException if the append failed
   * @throws InterruptedException if the thread was interrupted; the append continues
   */
  AppendResult append(Message message) throws InterruptedException;

  /**
   * Appends several messages atomically; see {@link Producer#appendMessages}.
   *
   * @param messages at least one
   * @return the first record's offset
   * @throws RaftLogException if the append failed
   * @throws InterruptedException if the thread was interrupted; the append continues
   */
  AppendResult appendMessages(List<Message> messages) throws InterruptedException;

  /**
   * Returns the last sequence number that is known to be in the log; see {@link
   * Producer#lastSequence}. Does not block.
   *
   * @return the sequence, -1 when there is none
   */
  long lastSequence();

  /**
   * The offset of the record with {@link #lastSequence}. Does not block.
   *
   * @return the offset, -1 when there is none
   */
  long lastOffset();

  /**
   * Waits a limited time for pending appends, and stops this producer; see {@link Producer#close}.
   */
  @Override
  void close();
}
