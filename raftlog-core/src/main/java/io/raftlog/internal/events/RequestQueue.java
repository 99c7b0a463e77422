package io.raftlog.internal.events;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.NoLeaderException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.handles.LogBackend;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.writes.StoredFuture;
import io.raftlog.internal.shared.writes.Write;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.TaskTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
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

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * A request without an outcome.
   *
   * @param caller completes when the caller stops waiting, which withdraws the request
   */
  private record Pending(
      ConditionalAppend request,
      Write<?> write,
      CompletableFuture<?> caller,
      StoredFuture<Long> offset) {}

  private static final class Batch {
    final List<Pending> requests;
    final OptionalLong sinceOffset;
    final long createdNanos;

    /** The bytes of the requests that were added one by one. */
    long bytes;

    boolean isOpen;

    Batch(List<Pending> requests, OptionalLong sinceOffset, long createdNanos) {
      this.requests = requests;
      this.sinceOffset = sinceOffset;
      this.createdNanos = createdNanos;
    }

    Batch with(List<Pending> part, OptionalLong since) {
      return new Batch(part, since, createdNanos);
    }
  }

  private static final class Lane {
    /** The handler's delivery, or null for the shared lane. */
    final @Nullable Object sequence;

    final ArrayDeque<Batch> waiting = new ArrayDeque<>(0);
    final int maxCalls;
    int calls;
    boolean hasTimer;

    /** Whether the log has lacked capacity for the first batch since the last tick. */
    boolean isThrottled;

    boolean isLingering;

    Lane(@Nullable Object sequence, int maxCalls) {
      this.sequence = sequence;
      this.maxCalls = maxCalls;
    }

    boolean hasFreeCall() {
      return calls < maxCalls;
    }
  }

  private final EventBackend backend;
  private final NodeLog api;
  private final LogBackend log;
  private final TaskTimer timer;
  private final int maxCalls;
  private final ReentrantLock lock = new BargingLock();

  /** The lanes with requests. The lock guards them, their waiting batches, and the next fields. */
  private final Map<@Nullable Object, Lane> lanes = new HashMap<>();

  private int count;
  private long heldBytes;

  /** Whether a handler's next request is likely to follow its first one immediately. */
  private boolean expectsBursts;

  public RequestQueue(EventBackend backend, NodeLog api, TaskTimer timer, int maxCalls) {
    this.maxCalls = maxCalls;
    this.backend = backend;
    this.api = api;
    this.log = api.backend();
    this.timer = timer;
  }

  /** Returns a request's offset. The future has already failed if the request is rejected. */
  CompletableFuture<Long> add(
      ConditionalAppend request, Write<?> write, CompletableFuture<?> caller) {
    Pending pending = new Pending(request, write, caller, new StoredFuture<>());
    Lane lane;
    boolean isFirst;
    lock.lock();
    try {
      lane =
          lanes.computeIfAbsent(
              write.sequence(), name -> new Lane(name, name == null ? maxCalls : 1));
      boolean isIdle = lane.waiting.isEmpty() && lane.hasFreeCall();
      boolean hasCapacity =
          count < log.maxInFlightAppends()
              && heldBytes + request.heldBytes() <= log.maxWaitingBytes();
      if (lane.sequence != null) {
        lane.isLingering |= isIdle && expectsBursts && hasCapacity;
        expectsBursts |= !isIdle;
      }
      isFirst = isIdle && !lane.isLingering;
      if (isFirst) {
        lane.calls++;
      } else if (hasCapacity) {
        enqueue(lane, pending);
      } else {
        return CompletableFuture.failedFuture(
            new BackpressureException(
                "log %s: %s requests of %s bytes have no outcome yet on this instance; nothing was appended, retry when some have completed"
                    .formatted(log.logId(), count, heldBytes)));
      }
      count++;
      heldBytes += request.heldBytes();
    } finally {
      lock.unlock();
    }
    if (!isFirst) {
      sendWaiting(lane);
      return pending.offset;
    }
    // An earlier request may have failed since the write began, while it waited for capacity.
    RuntimeException obstacle = write.obstacle();
    if (obstacle == null) {
      send(lane, new Batch(List.of(pending), OptionalLong.empty(), 0), true);
    } else {
      rejectInAdd(lane, pending, obstacle);
    }
    return pending.offset;
  }

  /** Does not wait for the write to settle, because its caller may try it again. */
  private void rejectInAdd(Lane lane, Pending pending, Throwable cause) {
    end(lane, List.of(pending), List.of());
    pending.offset.completeExceptionally(cause);
  }

  private void enqueue(Lane lane, Pending pending) {
    long maxBytes =
        Math.min(MAX_BATCH_BYTES, log.sizes().maxBatchBytes() - EntryLayout.HEADER_BYTES);
    Batch last = lane.waiting.peekLast();
    if (last != null && last.bytes + pending.request.bytes() > maxBytes) {
      last.isOpen = false;
    }
    if (last == null || !last.isOpen) {
      last = new Batch(new ArrayList<>(), OptionalLong.empty(), timer.nowNanos());
      lane.waiting.add(last);
    }
    last.requests.add(pending);
    last.bytes += pending.request.bytes();
    last.isOpen = last.requests.size() < RequestBatch.MAX_REQUESTS;
  }

  private void sendWaiting(Lane lane) {
    for (Batch batch = tryTake(lane); batch != null; batch = tryTake(lane)) {
      if (!tryDropObsolete(lane, batch)) {
        send(lane, batch, false);
      }
    }
  }

  /** Removes the batch that may be sent now, and counts it as a call until {@link #end}. */
  private @Nullable Batch tryTake(Lane lane) {
    lock.lock();
    try {
      Batch first = lane.waiting.peek();
      if (first == null) {
        return null;
      }
      boolean isDue = lane.hasFreeCall() || (lane.sequence == null && !first.isOpen);
      lane.isLingering &= first.isOpen;
      if (isDue && !lane.isThrottled && !lane.isLingering) {
        lane.calls++;
        return lane.waiting.remove();
      }
      if (!lane.hasTimer && (lane.sequence == null || lane.isThrottled || lane.isLingering)) {
        timer.executeWithRetry(() -> tick(lane), lane.isLingering ? LINGER_NANOS : TICK_NANOS);
        lane.hasTimer = true;
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private void tick(Lane lane) {
    lock.lock();
    try {
      lane.hasTimer = false;
      lane.isThrottled = false;
      if (lane.isLingering) {
        expectsBursts = lane.waiting.stream().anyMatch(batch -> batch.requests.size() > 1);
      }
      lane.waiting.forEach(batch -> batch.isOpen = false);
    } finally {
      lock.unlock();
    }
    sendWaiting(lane);
  }

  /** Fails the requests that must not be sent any more. If there are any, the others wait again. */
  private boolean tryDropObsolete(Lane lane, Batch batch) {
    List<Pending> kept = new ArrayList<>(batch.requests.size());
    List<Pending> dropped = new ArrayList<>();
    for (Pending pending : batch.requests) {
      RuntimeException obstacle = pending.write.obstacle();
      if (obstacle != null) {
        pending.offset.completeExceptionally(obstacle);
      } else if (pending.caller.isDone()) {
        fail(pending, batch, withdrawal());
      }
      (pending.offset.isDone() ? dropped : kept).add(pending);
    }
    if (!dropped.isEmpty()) {
      endAfterFailures(
          lane, dropped, kept.isEmpty() ? List.of() : List.of(batch.with(kept, batch.sinceOffset)));
    }
    return !dropped.isEmpty();
  }

  /** Not a {@code BackpressureException}, which the gate would retry while it rejects others. */
  private NoLeaderException withdrawal() {
    return new NoLeaderException(
        "log %s: the request was withdrawn while it waited to be sent".formatted(log.logId()));
  }

  /** Makes a call. If {@code isInAdd}, the caller of {@link #add} handles a rejection. */
  private void send(Lane lane, Batch batch, boolean isInAdd) {
    RequestBatch sent =
        new RequestBatch(batch.requests.stream().map(Pending::request).toList(), batch.sinceOffset);
    CompletableFuture<long[]> call = call(sent, batch.requests);
    Throwable rejection = Futures.failureOf(call);
    if (rejection != null && isInAdd) {
      rejectInAdd(lane, batch.requests.get(0), Futures.cause(rejection));
    } else if (rejection != null && mayRetry(batch, Futures.cause(rejection))) {
      throttle(lane, batch);
    } else {
      batch.requests.forEach(pending -> pending.offset.storedWith(call));
      var unused =
          call.whenComplete(
              (offsets, thrown) -> {
                if (thrown == null) {
                  succeeded(lane, batch, offsets);
                } else {
                  failed(lane, batch, Futures.cause(thrown), sent.sinceOffset());
                }
              });
    }
  }

  private CompletableFuture<long[]> call(RequestBatch batch, List<Pending> requests) {
    try {
      CompletableFuture<?> callers =
          CompletableFuture.allOf(
              requests.stream().map(Pending::caller).toArray(CompletableFuture<?>[]::new));
      return api.gate().pass(batch.heldBytes(), () -> callUnlessWithdrawn(batch, callers));
    } catch (RuntimeException | OutOfMemoryError e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<long[]> callUnlessWithdrawn(
      RequestBatch batch, CompletableFuture<?> callers) {
    if (!callers.isDone()) {
      CompletableFuture<long[]> sent = backend.appendRequests(batch, callers);
      if (!sent.isCompletedExceptionally() || !callers.isDone()) {
        return sent;
      }
    }
    return CompletableFuture.failedFuture(withdrawal());
  }

  /** Whether accepted requests may wait for capacity that the log's other calls are using. */
  private boolean mayRetry(Batch batch, Throwable rejection) {
    return rejection instanceof BackpressureException
        && !log.hasFullDisk()
        && timer.nowNanos() - batch.createdNanos < log.appendTimeoutNanos();
  }

  private void throttle(Lane lane, Batch batch) {
    lock.lock();
    try {
      lane.waiting.addFirst(batch);
      lane.isThrottled = true;
      lane.calls--;
    } finally {
      lock.unlock();
    }
  }

  private void succeeded(Lane lane, Batch batch, long[] offsets) {
    try {
      end(lane, batch.requests, List.of());
    } finally {
      for (int i = 0; i < offsets.length; i++) {
        batch.requests.get(i).offset.complete(offsets[i]);
      }
    }
  }

  private void failed(Lane lane, Batch batch, Throwable cause, OptionalLong since) {
    List<Pending> all = batch.requests;
    if (all.size() > 1
        && (cause instanceof SequenceReusedException
            || cause instanceof IllegalArgumentException)) {
      int half = all.size() / 2;
      Batch first = batch.with(all.subList(0, half), since);
      end(lane, List.of(), List.of(first, batch.with(all.subList(half, all.size()), since)));
    } else {
      all.forEach(pending -> fail(pending, batch, cause));
      endAfterFailures(lane, all, List.of());
    }
  }

  private static void fail(Pending pending, Batch batch, Throwable cause) {
    boolean isOwnFault =
        cause instanceof SequenceReusedException || cause instanceof IllegalArgumentException;
    boolean isUnknown =
        cause instanceof AppendOutcomeUnknownException
            || (batch.sinceOffset.isPresent() && !isOwnFault);
    pending.offset.completeExceptionally(
        isUnknown ? pending.request.unknownOutcome(cause, batch.requests.get(0).request) : cause);
  }

  private void endAfterFailures(Lane lane, List<Pending> failed, List<Batch> again) {
    var unused =
        CompletableFuture.allOf(
                failed.stream()
                    .map(pending -> pending.write.settled())
                    .toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> end(lane, failed, again));
  }

  /** Ends a call: forgets the decided requests, and puts others back at the lane's front. */
  private void end(Lane lane, List<Pending> decided, List<Batch> again) {
    lock.lock();
    try {
      lane.calls--;
      lane.isThrottled = false;
      count -= decided.size();
      for (int i = 0; i < decided.size(); i++) {
        heldBytes -= decided.get(i).request.heldBytes();
      }
      for (int i = again.size() - 1; i >= 0; i--) {
        lane.waiting.addFirst(again.get(i));
      }
      if (lane.calls == 0 && lane.waiting.isEmpty()) {
        lanes.remove(lane.sequence);
      }
    } finally {
      lock.unlock();
    }
    sendWaiting(lane);
    api.capacityFreed();
  }
}
