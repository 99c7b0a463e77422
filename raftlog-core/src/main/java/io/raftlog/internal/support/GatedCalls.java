package io.raftlog.internal.support;

import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.writes.StoredFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends an instance's calls to one log in their order, once the {@link AppendGate} allows it. This
 * serves the calls that have no {@link CallQueue} of their own, such as commands and appends with
 * explicit sequence numbers. Thread-safe; futures complete outside of the lock.
 */
public final class GatedCalls {
  private final class Held<T> extends CallQueue.Call {
    final Supplier<CompletableFuture<T>> call;
    final Consumer<Throwable> onUnsent;
    final StoredFuture<T> result = new StoredFuture<>();

    Held(long number, Supplier<CompletableFuture<T>> call, Consumer<Throwable> onUnsent) {
      super(number);
      this.call = call;
      this.onUnsent = onUnsent;
    }

    /** Makes the call, and returns the task that passes its outcome on. */
    Runnable send() {
      try {
        CompletableFuture<T> sent = queue.withRemainingTimeout(call.get(), queue.usedNanos(this));
        result.storedWith(sent);
        return () -> Futures.forward(sent, result, callbacks);
      } catch (RuntimeException | OutOfMemoryError e) {
        return () -> fail(e);
      }
    }

    void fail(Throwable cause) {
      onUnsent.accept(cause);
      result.completeExceptionally(cause);
    }
  }

  private final AppendGate gate;
  private final Callbacks callbacks;
  private final ReentrantLock lock = new BargingLock();
  private final CallQueue<Held<?>> queue;
  private long nextNumber;
  private volatile boolean isIdle = true;

  public GatedCalls(AppendGate gate, Callbacks callbacks) {
    this.gate = gate;
    this.callbacks = callbacks;
    this.queue = new CallQueue<>(gate, this::sendReleased);
  }

  /** Whether a call may go to the log directly, and so needs no copy of its arguments. */
  public boolean isClear() {
    return gate.isOpen() && isIdle;
  }

  /** Makes a call now if nothing waits, and otherwise when its turn comes. */
  public <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> call) {
    return isClear() ? call.get() : hold(call, cause -> {});
  }

  /** Queues a call. {@code onUnsent} receives its failure if the log never sees the call. */
  public <T> CompletableFuture<T> hold(
      Supplier<CompletableFuture<T>> call, Consumer<Throwable> onUnsent) {
    Held<T> held;
    lock.lock();
    try {
      held = new Held<>(nextNumber++, call, onUnsent);
      queue.add(held);
      isIdle = false;
    } finally {
      lock.unlock();
    }
    sendReleased();
    return held.result;
  }

  private void sendReleased() {
    List<Runnable> after = new ArrayList<>();
    lock.lock();
    try {
      for (Held<?> next;
          (next = queue.first((call, cause) -> after.add(() -> call.fail(cause)))) != null; ) {
        queue.remove(next);
        after.add(next.send());
      }
      isIdle = queue.isEmpty();
    } finally {
      lock.unlock();
      if (!after.isEmpty()) {
        callbacks.executeAll(after);
      }
    }
  }
}
