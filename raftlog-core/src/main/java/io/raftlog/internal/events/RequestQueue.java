package io.raftlog.internal.events;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.NoLeaderException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.handles.LogBackend;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.writes.StoredFuture;
import io.raftlog.internal.shared.writes.Write;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.CallQueue;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.TaskTimer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Sends an instance's calls of {@code appendRequest} on one log in {@linkplain RequestBatch
 * batches}, on members and clients alike. A request waits while its <i>lane</i> has as many calls
 * in flight as it may. Thread-safe; no future completes under the lock.
 *
 * <ul>
 *   <li>The requests of a handler's delivery have a lane with one call, which keeps their order.
 *       After a failure, the lane waits until the handler has had its chance to recover. The
 *       requests that must stay behind the failed one then fail unsent.
 *   <li>All other requests share a lane with {@link #MAX_CALLS} calls. A batch that is full, or has
 *       waited for a tick, exceeds that limit, so that an outage does not add to the timeout.
 * </ul>
 *
 * <p>While handlers make several requests without waiting, an idle lane <i>lingers</i>: it holds
 * its first batch for up to {@link #LINGER_NANOS}. Otherwise each delivery's first request would
 * take a call of its own. The first linger that gains nothing ends this.
 *
 * <p>A batch succeeds or fails as a whole. If one request may be at fault, for example with a
 * reused id, both halves of the batch are sent again. Only a request that is alone fails for such a
 * reason.
 */
public final class RequestQueue {
  /** The calls of the shared lane. Up to this concurrency, no request waits for another. */
  public static final int MAX_CALLS = 64;

  /** A batch becomes one entry, which a read by key must decompress for each of its records. */
  private static final long MAX_BATCH_BYTES = 64 << 10;

  private static final Part UNSENT = new Part(OptionalLong.empty());
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** Requests that are sent again together, after their batch was split. */
  private static final class Part {
    /** See {@link RequestBatch#sinceOffset}. */
    final OptionalLong sinceOffset;

    Part(OptionalLong sinceOffset) {
      this.sinceOffset = sinceOffset;
    }
  }

  /** A request without an outcome. */
  private final class Pending extends CallQueue.Call {
    final ConditionalAppend request;
    final Write<?> write;

    /** Completes when the caller stops waiting, which withdraws the request. */
    final CompletableFuture<?> caller;

    final StoredFuture<Long> offset = new StoredFuture<>();
    Part part = UNSENT;

    Pending(ConditionalAppend request, Write<?> write, CompletableFuture<?> caller) {
      super(nextNumber++);
      this.request = request;
      this.write = write;
      this.caller = caller;
    }

    @Override
    protected @Nullable RuntimeException obstacle() {
      RuntimeException obstacle = write.obstacle();
      return obstacle != null || !caller.isDone()
          ? obstacle
          : new NoLeaderException(
              "log %s: the request was withdrawn while it waited to be sent"
                  .formatted(log.logId()));
    }
  }

  /**
   * What takes one of a lane's calls: requests to send, or requests to fail.
   *
   * @param usedNanos the part of the timeout that the newest request has used
   */
  private record Batch(List<Pending> requests, Map<Pending, Throwable> dropped, long usedNanos) {}

  private final class Lane {
    /** The handler's delivery, or null for the shared lane. */
    final @Nullable Object sequence;

    final CallQueue<Pending> waiting = new CallQueue<>(gate, () -> sendWaiting(this));
    final int maxCalls;

    /** The number of the first request that has not waited for a tick. */
    long firstAfterTick;

    long waitingBytes;
    int calls;
    boolean hasTimer;
    boolean isLingering;

    /** Whether a request that arrives now may follow its predecessor's result, and is no burst. */
    volatile boolean isCompleting;

    Lane(@Nullable Object sequence, int maxCalls) {
      this.sequence = sequence;
      this.maxCalls = maxCalls;
    }

    boolean hasFreeCall() {
      return calls < maxCalls;
    }

    void add(Pending pending) {
      waiting.add(pending);
      waitingBytes += pending.request.bytes();
    }

    boolean hasFullBatch() {
      return waitingBytes > maxBatchBytes() || waiting.size() >= RequestBatch.MAX_REQUESTS;
    }
  }

  private final EventBackend backend;
  private final AppendGate gate;
  private final LogBackend log;
  private final TaskTimer timer;
  private final int maxCalls;
  private final ReentrantLock lock = new BargingLock();

  /** The lanes with requests. The lock guards them, their queues, and the next fields. */
  private final Map<@Nullable Object, Lane> lanes = new HashMap<>();

  private long nextNumber;

  /** Whether a handler's next request is likely to follow its first one immediately. */
  private boolean expectsBursts;

  public RequestQueue(EventBackend backend, NodeLog api, TaskTimer timer, int maxCalls) {
    this.maxCalls = maxCalls;
    this.backend = backend;
    this.gate = api.gate();
    this.log = api.backend();
    this.timer = timer;
  }

  /** Returns a request's offset. The future has already failed if the log rejects the request. */
  CompletableFuture<Long> add(
      ConditionalAppend request, Write<?> write, CompletableFuture<?> caller) {
    Pending pending;
    Lane lane;
    Batch batch;
    boolean isIdle;
    lock.lock();
    try {
      pending = new Pending(request, write, caller);
      lane =
          lanes.computeIfAbsent(
              write.sequence(), name -> new Lane(name, name == null ? maxCalls : 1));
      isIdle = lane.waiting.isEmpty() && lane.hasFreeCall();
      if (lane.sequence != null) {
        lane.isLingering |= isIdle && expectsBursts;
        expectsBursts |= !isIdle && !lane.isCompleting;
      }
      lane.add(pending);
      batch = tryTake(lane);
    } finally {
      lock.unlock();
    }
    if (batch != null) {
      dispatch(lane, batch, isIdle);
    }
    if (batch != null && !isIdle) {
      sendWaiting(lane);
    }
    return pending.offset;
  }

  private void sendWaiting(Lane lane) {
    while (true) {
      Batch batch;
      lock.lock();
      try {
        batch = tryTake(lane);
      } finally {
        lock.unlock();
      }
      if (batch == null) {
        return;
      }
      dispatch(lane, batch, false);
    }
  }

  /** Removes the batch that is due, which counts as a call until {@link #end}. Needs the lock. */
  private @Nullable Batch tryTake(Lane lane) {
    lane.isLingering &= !lane.hasFullBatch();
    if (lane.waiting.isEmpty()
        || lane.isLingering
        || (lane.sequence != null && !lane.hasFreeCall())) {
      maybeStartTimer(lane);
      return null;
    }
    Map<Pending, Throwable> dropped = new LinkedHashMap<>();
    List<Pending> requests = new ArrayList<>();
    Pending first = lane.waiting.first(dropped::put);
    if (first != null && isDue(lane, first)) {
      long freeBytes = maxBatchBytes();
      for (Pending next = first;
          next != null && (requests.isEmpty() || fits(next, requests, freeBytes));
          next = lane.waiting.first(dropped::put)) {
        lane.waiting.remove(next);
        requests.add(next);
        freeBytes -= next.request.bytes();
      }
    } else if (first != null) {
      maybeStartTimer(lane);
    }
    if (!dropped.isEmpty()) {
      // The failures may be obstacles for the other requests, which therefore wait again.
      requests.forEach(lane.waiting::add);
      requests.clear();
    } else if (requests.isEmpty()) {
      return null;
    }
    for (Pending removed : dropped.isEmpty() ? requests : dropped.keySet()) {
      lane.waitingBytes -= removed.request.bytes();
    }
    lane.calls++;
    long usedNanos =
        requests.isEmpty() ? 0 : lane.waiting.usedNanos(requests.get(requests.size() - 1));
    return new Batch(requests, dropped, usedNanos);
  }

  private boolean isDue(Lane lane, Pending first) {
    return lane.hasFreeCall()
        || lane.hasFullBatch()
        || !first.part.equals(UNSENT)
        || first.number() < lane.firstAfterTick;
  }

  private static boolean fits(Pending next, List<Pending> batch, long freeBytes) {
    return batch.size() < RequestBatch.MAX_REQUESTS
        && next.request.bytes() <= freeBytes
        && next.part.equals(batch.get(0).part);
  }

  private long maxBatchBytes() {
    return Math.min(MAX_BATCH_BYTES, log.sizes().maxBatchBytes() - EntryLayout.HEADER_BYTES);
  }

  private void maybeStartTimer(Lane lane) {
    if (!lane.hasTimer && !lane.waiting.isEmpty() && (lane.sequence == null || lane.isLingering)) {
      timer.executeWithRetry(() -> tick(lane), lane.isLingering ? LINGER_NANOS : TICK_NANOS);
      lane.hasTimer = true;
    }
  }

  private void tick(Lane lane) {
    lock.lock();
    try {
      lane.hasTimer = false;
      lane.firstAfterTick = nextNumber;
      if (lane.isLingering) {
        expectsBursts = lane.waiting.size() > 1;
        lane.isLingering = false;
      }
    } finally {
      lock.unlock();
    }
    sendWaiting(lane);
  }

  /**
   * Makes a call, or fails the dropped requests. {@code isInAdd} means the caller's own request.
   */
  private void dispatch(Lane lane, Batch batch, boolean isInAdd) {
    List<Pending> requests = batch.requests;
    if (requests.isEmpty()) {
      batch.dropped.forEach((pending, cause) -> fail(pending, pending, cause));
      endAfterFailures(lane, batch.dropped.keySet());
      return;
    }
    RequestBatch sent =
        new RequestBatch(
            requests.stream().map(pending -> pending.request).toList(),
            requests.get(0).part.sinceOffset);
    CompletableFuture<long[]> call =
        lane.waiting.withRemainingTimeout(call(sent, requests), batch.usedNanos);
    Throwable rejection = Futures.failureOf(call);
    if (rejection != null && isInAdd) {
      // Do not wait for the write to settle, because its caller may try it again.
      end(lane, false, List.of());
      requests.get(0).offset.completeExceptionally(Futures.cause(rejection));
      return;
    }
    requests.forEach(pending -> pending.offset.storedWith(call));
    var unused =
        call.whenComplete(
            (offsets, thrown) -> {
              if (thrown == null) {
                succeeded(lane, requests, offsets);
              } else {
                failed(lane, requests, Futures.cause(thrown), sent.sinceOffset());
              }
            });
  }

  private CompletableFuture<long[]> call(RequestBatch batch, List<Pending> requests) {
    try {
      return backend.appendRequests(
          batch,
          CompletableFuture.allOf(
              requests.stream().map(each -> each.caller).toArray(CompletableFuture<?>[]::new)));
    } catch (RuntimeException | OutOfMemoryError e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void succeeded(Lane lane, List<Pending> requests, long[] offsets) {
    // Complete the futures before the lane sends its next batch, which might otherwise complete
    // first. The writes that a handler has chained to them would then lose their order.
    lane.isCompleting = true;
    try {
      for (int i = 0; i < offsets.length; i++) {
        requests.get(i).offset.complete(offsets[i]);
      }
    } finally {
      end(lane, true, List.of());
    }
  }

  private void failed(Lane lane, List<Pending> all, Throwable cause, OptionalLong since) {
    if (all.size() > 1 && isOwnFault(cause)) {
      Part firstHalf = new Part(since);
      Part secondHalf = new Part(since);
      for (int i = 0; i < all.size(); i++) {
        all.get(i).part = i < all.size() / 2 ? firstHalf : secondHalf;
      }
      end(lane, false, all);
    } else {
      all.forEach(pending -> fail(pending, all.get(0), cause));
      endAfterFailures(lane, all);
    }
  }

  private static boolean isOwnFault(Throwable cause) {
    return cause instanceof SequenceReusedException || cause instanceof IllegalArgumentException;
  }

  private static void fail(Pending pending, Pending firstOfBatch, Throwable cause) {
    boolean isUnknown =
        cause instanceof AppendOutcomeUnknownException
            || (pending.part.sinceOffset.isPresent() && !isOwnFault(cause));
    pending.offset.completeExceptionally(
        isUnknown ? pending.request.unknownOutcome(cause, firstOfBatch.request) : cause);
  }

  private void endAfterFailures(Lane lane, Collection<Pending> failed) {
    var unused =
        CompletableFuture.allOf(
                failed.stream()
                    .map(pending -> pending.write.settled())
                    .toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> end(lane, false, List.of()));
  }

  /** Ends a call, and returns the requests that are sent again to their places. */
  private void end(Lane lane, boolean hasSucceeded, List<Pending> again) {
    lock.lock();
    try {
      lane.calls--;
      lane.isCompleting = false;
      again.forEach(lane::add);
      if (hasSucceeded) {
        lane.waiting.onSuccess();
      }
      if (lane.calls == 0 && lane.waiting.isEmpty()) {
        lanes.remove(lane.sequence);
      }
    } finally {
      lock.unlock();
    }
    sendWaiting(lane);
  }
}
