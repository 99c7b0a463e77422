package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.Failure;
import io.raftlog.RaftLogException;
import io.raftlog.harness.audit.RecordSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Publishes all records of one producer in order and exactly once, even if nodes fail. Owned by the
 * one thread that calls {@link #run}.
 *
 * <p>It numbers the records 0, 1, 2 … and keeps a window of appends in flight without waiting for
 * each. It checks the outcomes in order. If the oldest append fails, it appends this record and all
 * later ones again, with the same numbers. The log deduplicates the records that it has already
 * stored, and returns their original offsets.
 */
final class Publisher {
  /**
   * The backoff before an append is retried. It prevents a busy loop, and is short compared with a
   * failover.
   */
  private static final long PAUSE_MILLIS = 20;

  private final String producerId;
  private final RecordSource source;
  private final NodeChoice nodes;
  private final int window;
  private final Listener listener;

  /** Appends without an acknowledgement, oldest first. */
  private final Deque<InFlight> inFlight = new ArrayDeque<>();

  private long acknowledged;
  private long next;

  /** Receives every acknowledgement. */
  interface Listener {
    /**
     * Called once for each record, in the order of the sequences, on the publisher's thread. May
     * block.
     */
    void acknowledged(Acknowledgement acknowledgement) throws InterruptedException;
  }

  private record InFlight(long sequence, long sentNanos, CompletableFuture<AppendResult> result) {}

  /**
   * Creates a publisher, which {@link #run} starts.
   *
   * @param producerId the producer's ID; no other publisher may use it
   * @param source the records to publish
   * @param firstSequence the sequence to start with: 0, or after a restart the first record that is
   *     not known to be in the log
   * @param nodes chooses the node to append on
   * @param window the largest number of appends in flight
   * @param listener receives every acknowledgement
   */
  Publisher(
      String producerId,
      RecordSource source,
      long firstSequence,
      NodeChoice nodes,
      int window,
      Listener listener) {
    this.producerId = producerId;
    this.source = source;
    this.acknowledged = firstSequence;
    this.next = firstSequence;
    this.nodes = nodes;
    this.window = window;
    this.listener = listener;
  }

  /**
   * Publishes all records of the source. Blocks until the last one is acknowledged.
   *
   * @throws InterruptedException if the thread is interrupted. Appends in flight may or may not
   *     reach the log. Another publisher can continue with the first record that was not
   *     acknowledged
   * @throws RaftLogException if publishing cannot continue; see {@link #recover}
   */
  void run() throws InterruptedException {
    while (acknowledged < source.count()) {
      fillWindow();
      awaitOldest();
    }
  }

  private void fillWindow() {
    while (inFlight.size() < window && next < source.count()) {
      byte[] payload = source.payload(next);
      long now = System.nanoTime();
      CompletableFuture<AppendResult> result = nodes.log().append(producerId, next, payload);
      // A retry abandons the futures in flight. Without this check, closing their node would throw.
      var unused = result.whenComplete((appended, failure) -> {});
      inFlight.add(new InFlight(next, now, result));
      next++;
    }
  }

  /**
   * Waits briefly for the oldest append. Leaves a node that was cut off, as a caller does when its
   * connection breaks.
   */
  private void awaitOldest() throws InterruptedException {
    InFlight oldest = inFlight.element();
    AppendResult result;
    try {
      result = oldest.result.get(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      if (nodes.isCutOff()) {
        nodes.moveOn();
        retryInFlight();
      }
      return;
    } catch (ExecutionException e) {
      recover(e.getCause());
      return;
    }
    inFlight.remove();
    acknowledged = oldest.sequence + 1;
    listener.acknowledged(
        new Acknowledgement(producerId, oldest.sequence, oldest.sentNanos, result));
  }

  /**
   * Prepares a retry after the oldest append in flight has failed. The record may already be in the
   * log, but the retry uses the same sequence number and is deduplicated.
   *
   * <p>The log rejects the appends that follow a failed append, with a sequence gap or an unknown
   * producer. Those rejections are ignored, and the appends are retried too. If the oldest append
   * itself is rejected in this way, this method throws: the log has lost an acknowledged record, or
   * another publisher uses this producer ID.
   */
  private void recover(@Nullable Throwable cause) throws InterruptedException {
    if (!(cause instanceof RaftLogException failure)) {
      throw new IllegalStateException("an append failed in an unexpected way", cause);
    }
    if (Failure.of(failure).retry() == Failure.Retry.NEVER) {
      throw failure;
    }
    if (!(failure instanceof BackpressureException)) {
      nodes.moveOn();
    }
    retryInFlight();
  }

  private void retryInFlight() throws InterruptedException {
    inFlight.clear();
    next = acknowledged;
    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
  }
}
