package io.raftlog;

import io.raftlog.internal.handles.CapacityWaiters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends records exactly once, as the only writer of its producer id. It numbers its appends,
 * keeps many in flight, and repeats each with the same sequence until its outcome is known. Created
 * by {@link RaftLog#producer(String)}. Thread-safe. Only {@link #whenRoom} blocks. Futures complete
 * on the node's callback executor.
 *
 * <p>A later registration of the same id, on any node, fences this producer. None of its appends in
 * flight is appended after that; they fail with {@link ProducerFencedException}.
 *
 * <p>An application can resume an outbox exactly: after a restart, {@link #lastSequence} is the
 * number of the last item in the log, so item {@code lastSequence() + 1} is the next one to append.
 * It is -1 for a new id, and for an id that the log has forgotten: see {@link
 * LogOptions.Builder#producerExpiry}.
 *
 * <p>An open producer does not expire: while it is idle, it renews its registration. It is not
 * evicted for plain ids either. The log forgets it only if its node is cut off for half of the
 * expiry, or if other registered producers fill half of {@link LogOptions.Builder#maxProducers}
 * after its last append or renewal. Plain ids count as well until the leader knows that all members
 * run this version or a later one.
 *
 * <p>A producer ends when it is fenced, when the log has forgotten it, or when another writer has
 * used its id without registering. Appends that were already handed to the log still get their own
 * outcome. Every later append fails with the exception that ended the producer. Register a new
 * producer then.
 */
public interface Producer extends AutoCloseable {
  /**
   * The producer's id.
   *
   * @return the id with which it was registered
   */
  String id();

  /**
   * Appends one record, exactly once, after all earlier appends of this producer. This call assigns
   * the sequence, unless the append is refused at once.
   *
   * <p>The producer repeats the append until its outcome is known, through any number of leader
   * changes. {@link CompletableFuture#orTimeout} limits how long the caller waits, not how long the
   * producer tries.
   *
   * <p>When too many appends are in flight, the future fails at once with {@link
   * BackpressureException} and no sequence is used; {@link #whenRoom} waits for capacity instead.
   * The following failures end the producer:
   *
   * <ul>
   *   <li>{@link ProducerFencedException}: the id was registered again.
   *   <li>{@link UnknownProducerException}: the log has forgotten the producer, because it was idle
   *       for too long.
   *   <li>{@link SequenceReusedException}: another writer appends under this id.
   *   <li>{@link LogFailedException} or {@link NodeClosedException}: this node cannot append any
   *       more. Register the producer on another node.
   * </ul>
   *
   * <p>If the producer ends while an earlier attempt of an append may have succeeded, that append
   * fails with {@link AppendOutcomeUnknownException}.
   *
   * @param payload copied before this method returns; may be empty
   * @return the record's offset, with the outcome {@code APPENDED} also after a repetition, unless
   *     the offset is no longer known
   * @throws IllegalArgumentException when the payload is over the limit; no sequence was used
   */
  CompletableFuture<AppendResult> append(byte[] payload);

  /**
   * Appends several records atomically; see {@link #append(byte[])}.
   *
   * @param payloads at least one; together at most the log's batch limit, counted as in {@link
   *     RaftLog#append(String, long, List)}
   * @return the first record's offset
   * @throws IllegalArgumentException when the list is empty or over a limit; no sequence was used
   */
  CompletableFuture<AppendResult> append(List<byte[]> payloads);

  /**
   * Appends one message; see {@link #append(byte[])}.
   *
   * @param message payload, key and headers
   * @return the record's offset
   * @throws IllegalArgumentException when the message is over the limit; no sequence was used
   */
  CompletableFuture<AppendResult> append(Message message);

  /**
   * Appends several messages atomically; see {@link #append(byte[])}.
   *
   * @param messages at least one; together at most the log's batch limit, counted as in {@link
   *     RaftLog#appendMessages}
   * @return the first record's offset
   * @throws IllegalArgumentException when the list is empty or over a limit; no sequence was used
   */
  CompletableFuture<AppendResult> appendMessages(List<Message> messages);

  /**
   * Appends as soon as there is capacity. Blocks while the append fails with {@link
   * BackpressureException}, and retries it when an append in flight completes. Does not wait for
   * the outcome of the accepted append, so several appends can be in flight at once.
   *
   * <pre>{@code
   * for (byte[] item : items) {
   *   producer.whenRoom(() -> producer.append(item));
   * }
   * producer.flush().join();
   * }</pre>
   *
   * <p>If a thread makes all its appends through this method, they are appended in the order of its
   * calls. Appends of several waiting threads are made in the order in which the threads began to
   * wait.
   *
   * @param append one of this producer's appends; called one or more times, on the calling thread
   * @param <T> the result type of the append's future
   * @return the future of the append that was accepted, or a failed future when the producer has
   *     ended or the node is closed
   * @throws InterruptedException when the thread was interrupted while it waited; nothing was
   *     appended, and no sequence was used
   * @throws IllegalStateException on a thread on which futures complete, see {@link
   *     BlockingRaftLog}; nothing was appended
   */
  default <T> CompletableFuture<T> whenRoom(Supplier<CompletableFuture<T>> append)
      throws InterruptedException {
    return new CapacityWaiters().await(append);
  }

  /**
   * The last sequence that this producer knows to be in the log: at first the id's last sequence at
   * registration, then the highest that was acknowledged to this producer.
   *
   * @return the sequence, -1 when there is none
   */
  long lastSequence();

  /**
   * The offset of the record with {@link #lastSequence}.
   *
   * @return the offset; -1 when there is no such record, or the log no longer remembers its offset
   */
  long lastOffset();

  /**
   * Returns a future for all appends that were called on this producer before, including those that
   * it has to repeat. Wait for it before {@link #close}.
   *
   * @return completes when each of those appends has its outcome; fails if one of them fails, with
   *     the same exception
   */
  CompletableFuture<Void> flush();

  /**
   * The same producer with methods that block. Closing either closes both.
   *
   * @return this producer, with methods that block
   */
  default BlockingProducer blocking() {
    return new Blocking.OverProducer(this);
  }

  /**
   * Stops this producer: it neither appends nor repeats any more. To wait for its appends, call
   * {@link #flush} first. Appends that were already handed to the log still get their own outcome.
   * An append that was waiting to be repeated fails with {@link AppendOutcomeUnknownException}, or
   * with {@link NodeClosedException} if it is definitely not in the log. The log still remembers
   * the id, so its next producer resumes. Does not block; may be called more than once.
   */
  @Override
  void close();
}
