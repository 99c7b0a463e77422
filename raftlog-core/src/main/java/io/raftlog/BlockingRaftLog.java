package io.raftlog;

import java.time.Instant;
import java.util.List;

/**
 * A log with blocking methods. Each does the same as the method of {@link RaftLog} with the same
 * name, and returns when its future would complete. Created by {@link RaftLog#blocking}.
 * Subscriptions and the status are available only in {@link RaftLog}. Thread-safe.
 *
 * <p>Each method throws the {@link RaftLogException} with which the future fails, with the caller's
 * stack trace. {@link AccessRefusedException} is thrown directly too, and any other failure is
 * wrapped in a {@link java.util.concurrent.CompletionException}. Unlike {@link
 * Producer#send(byte[])}, an append does not wait for capacity. On a node's callback thread, where
 * blocking would deadlock, each method throws an {@link IllegalStateException} and does nothing.
 * Subscribers may call these methods.
 *
 * <p>If the thread is interrupted before the call, the method throws {@link InterruptedException}
 * and does nothing. If it is interrupted while it waits, the method throws immediately. That does
 * not undo an append: the record may be in the log now or later. To find out, append again with the
 * same sequence, which is safe until the producer id expires or is evicted. An interrupted read is
 * cancelled.
 */
public interface BlockingRaftLog {
  /**
   * Appends one record; see {@link RaftLog#append(String, long, byte[])}.
   *
   * @param producerId the producer's id, 1 to 255 bytes of UTF-8
   * @param sequence the record's sequence number
   * @param payload may be empty
   * @return the record's offset
   * @throws RaftLogException when the append failed; {@link RaftLogException#fate} says whether the
   *     record may be in the log
   * @throws InterruptedException when the thread was interrupted; the record may be in the log
   */
  AppendResult append(String producerId, long sequence, byte[] payload) throws InterruptedException;

  /**
   * Appends a message; see {@link RaftLog#append(String, long, Message)}.
   *
   * @param producerId the producer's id, 1 to 255 bytes of UTF-8
   * @param sequence the record's sequence number
   * @param message payload, key and headers
   * @return the record's offset
   * @throws RaftLogException if the append failed
   * @throws InterruptedException if the thread was interrupted; the records may be in the log
   */
  AppendResult append(String producerId, long sequence, Message message)
      throws InterruptedException;

  /**
   * Appends several messages atomically; see {@link RaftLog#appendMessages}.
   *
   * @param producerId the producer's id, 1 to 255 bytes of UTF-8
   * @param firstSequence the sequence number of the first record
   * @param messages at least one
   * @return the first record's offset
   * @throws RaftLogException if the append failed
   * @throws InterruptedException if the thread was interrupted; the records may be in the log
   */
  AppendResult appendMessages(String producerId, long firstSequence, List<Message> messages)
      throws InterruptedException;

  /**
   * Registers a producer; see {@link RaftLog#producer}.
   *
   * @param producerId 1 to 255 bytes of UTF-8
   * @return the producer
   * @throws RaftLogException when the registration failed; registering again is always safe
   * @throws InterruptedException when the thread was interrupted. The producer may still be
   *     registered, which fences the earlier producer with this id
   */
  BlockingProducer producer(String producerId) throws InterruptedException;

  /**
   * Reads up to 10 records; see {@link RaftLog#read(long)}.
   *
   * @param offset the first record's offset
   * @return the records from that offset on
   * @throws RaftLogException when the read failed
   * @throws InterruptedException when the thread was interrupted
   */
  ReadResult read(long offset) throws InterruptedException;

  /**
   * Reads records; see {@link RaftLog#read(long, int)}.
   *
   * @param offset the first record's offset
   * @param maxRecords the maximum number of records to return
   * @return the records from that offset on
   * @throws RaftLogException when the read failed
   * @throws InterruptedException when the thread was interrupted
   */
  ReadResult read(long offset, int maxRecords) throws InterruptedException;

  /**
   * Reads records; see {@link RaftLog#read(long, ReadOptions)}. The options limit how long this may
   * take.
   *
   * @param offset the first record's offset
   * @param options how many records to return, and which consistency the read needs
   * @return the records from that offset on
   * @throws RaftLogException when the read failed
   * @throws InterruptedException when the thread was interrupted
   */
  ReadResult read(long offset, ReadOptions options) throws InterruptedException;

  /**
   * Finds the first offset at or after a time; see {@link RaftLog#offsetAt}.
   *
   * @param time the time
   * @return the offset
   * @throws RaftLogException when the search failed
   * @throws InterruptedException when the thread was interrupted
   */
  long offsetAt(Instant time) throws InterruptedException;
}
