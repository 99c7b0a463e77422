package io.raftlog.internal.support;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.NoLeaderException;
import io.raftlog.internal.shared.writes.StoredFuture;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds an instance's accepted calls to one log until they may be sent, in their order. A producer,
 * a handler's requests and a log's other calls each have a queue, on members and clients. The
 * queue's <i>owner</i> guards it with its lock, and adds its own reasons to wait, such as a
 * registration or a retry. The calls are charged to the {@code CallBudget}, which bounds the queue.
 *
 * <p>Before a call leaves the queue, {@link #first} applies these rules:
 *
 * <ol>
 *   <li>The call fails if it has an {@linkplain Call#obstacle obstacle}.
 *   <li>The call fails if its timeout has passed. The log's {@code appendTimeout} counts from the
 *       call, and again from each {@linkplain #onSuccess success} of an earlier call. So an outage
 *       uses the timeout up, whereas a backlog that moves does not. A call that is sent keeps
 *       {@linkplain #withRemainingTimeout the rest}.
 *   <li>The call waits for the barriers that the {@link AppendGate} had when the call was made.
 * </ol>
 *
 * @param <C> the type of the calls
 */
public final class CallQueue<C extends CallQueue.Call> {
  /** The time that a sent call always has for its outcome, and the wait that is not deducted. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final Comparator<Call> ORDER = Comparator.comparingLong(call -> call.number);

  /** A call that may wait. It needs its own copy of its arguments, which the caller may change. */
  public abstract static class Call {
    private final long number;
    private long ticket = -1;
    private long sinceNanos;

    /** Creates a call whose place is behind all calls with a lower number. */
    protected Call(long number) {
      this.number = number;
    }

    /** Returns why this call must not be sent any more, or null; see {@code Write.obstacle}. */
    protected @Nullable RuntimeException obstacle() {
      return null;
    }

    /** Whether this call ever gives up. A producer's appends wait as long as they must. */
    protected boolean hasTimeout() {
      return true;
    }

    public long number() {
      return number;
    }
  }

  private final AppendGate gate;
  private final Runnable wakeUp;
  private final NavigableSet<C> calls = new TreeSet<>(ORDER);
  private long successNanos;

  /**
   * Creates an empty queue.
   *
   * @param wakeUp makes the owner call {@link #first} again, after the gate has held a call. It
   *     runs on any thread, and must run no callback of the application
   */
  public CallQueue(AppendGate gate, Runnable wakeUp) {
    this.gate = gate;
    this.wakeUp = wakeUp;
    this.successNanos = gate.timer.nowNanos();
  }

  /** Whether a new call may be sent without entering the queue. */
  public boolean isClear() {
    return calls.isEmpty() && gate.isOpen();
  }

  /** Adds a new call, or returns a call to its place. */
  public void add(C added) {
    Call call = added;
    if (call.ticket < 0) {
      call.ticket = gate.ticket();
      call.sinceNanos = gate.timer.nowNanos();
    }
    calls.add(added);
  }

  /**
   * Returns the call that may be sent next, which stays in the queue, or null if there is none.
   *
   * @param onFailure receives each call that is removed because it must fail
   */
  public @Nullable C first(BiConsumer<C, Throwable> onFailure) {
    while (!calls.isEmpty()) {
      C first = calls.first();
      Call call = first;
      boolean isHeld = gate.holds(call.ticket, wakeUp);
      Throwable failure = failureOf(call, isHeld);
      if (failure == null) {
        return isHeld ? null : first;
      }
      onFailure.accept(first, failure);
      calls.remove(first);
    }
    return null;
  }

  private @Nullable Throwable failureOf(Call call, boolean isHeld) {
    RuntimeException obstacle = call.obstacle();
    if (obstacle != null || !call.hasTimeout()) {
      return obstacle;
    }
    if (waitedNanos(call) < gate.log.appendTimeoutNanos()) {
      return isHeld ? gate.rejectionOf(call.ticket) : null;
    }
    return new NoLeaderException(
        "log %s: timed out waiting for %s; nothing was appended. Check that a majority of the members is reachable, or all members at the first start, then retry. awaitReady names the absent members"
            .formatted(
                gate.log.logId(),
                call.ticket == AppendGate.OPEN
                    ? "the outcome of an earlier call"
                    : "a leader to confirm a consumer's subscription"));
  }

  private long waitedNanos(Call call) {
    long now = gate.timer.nowNanos();
    return Math.min(now - call.sinceNanos, now - successNanos);
  }

  /** Restarts the timeouts of the waiting calls, because an earlier call has succeeded. */
  public void onSuccess() {
    if (!calls.isEmpty()) {
      successNanos = gate.timer.nowNanos();
    }
  }

  /** Returns the part of a call's timeout that the queue has used, for a call that is sent now. */
  public long usedNanos(C call) {
    return waitedNanos(call);
  }

  /**
   * Returns a future with a sent call's outcome, which is unknown once the call's timeout has
   * passed. The log would otherwise give the call a whole new timeout. Needs no lock.
   *
   * @param usedNanos the result of {@link #usedNanos}
   */
  public <T> CompletableFuture<T> withRemainingTimeout(CompletableFuture<T> sent, long usedNanos) {
    if (usedNanos <= GRACE_NANOS || sent.isDone()) {
      return sent;
    }
    StoredFuture<T> limited = new StoredFuture<>();
    limited.storedWith(sent);
    Futures.forward(sent, limited, Runnable::run);
    gate.timer.execute(
        () -> {
          if (!limited.isDone() && !limited.isStored()) {
            limited.completeExceptionally(
                new AppendOutcomeUnknownException(
                    "log %s: the call was sent near the end of its timeout, and has no outcome yet. It may take effect, and can be retried unless it is a command without a request id"
                        .formatted(gate.log.logId())));
          }
        },
        gate.log.appendTimeoutNanos() - usedNanos + GRACE_NANOS);
    return limited;
  }

  /** Removes a call, and returns whether it was waiting. */
  public boolean remove(C call) {
    return calls.remove(call);
  }

  /** Removes all calls, and returns them in their order. */
  public List<C> removeAll() {
    List<C> all = new ArrayList<>(calls);
    calls.clear();
    return all;
  }

  public boolean isEmpty() {
    return calls.isEmpty();
  }

  public int size() {
    return calls.size();
  }
}
