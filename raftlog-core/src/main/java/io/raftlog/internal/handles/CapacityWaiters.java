package io.raftlog.internal.handles;

import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.NonBlockingThread;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets callers wait while their calls are refused because too much is in flight. They wait in line:
 * none is overtaken by a later one, and only the first tries again. Any thread.
 */
public final class CapacityWaiters {
  /**
   * Interval at which a call is tried again without a wake-up: there may be room although no call
   * has ended.
   */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The first thread of each line, until it is woken. All lines of a room share it. */
  private final Set<Thread> first;

  private final ReentrantLock line = new ReentrantLock(true);

  /**
   * Makes a room with one line. Without calls of {@link #freed}, callers try again after a pause.
   */
  public CapacityWaiters() {
    this(ConcurrentHashMap.newKeySet());
  }

  private CapacityWaiters(Set<Thread> first) {
    this.first = first;
  }

  /** Another line for the same room. */
  public CapacityWaiters anotherLine() {
    return new CapacityWaiters(first);
  }

  /**
   * Wakes the first of each line, because a call has got its outcome and is in flight no longer.
   */
  void freed() {
    if (first.isEmpty()) {
      return;
    }
    try {
      first.forEach(this::wake);
    } catch (OutOfMemoryError e) {
      // The caller must go on, to complete a future. Waiting threads try again by themselves.
    }
  }

  private void wake(Thread thread) {
    if (first.remove(thread)) {
      LockSupport.unpark(thread);
    }
  }

  /**
   * Makes a call, again and again while it is refused.
   *
   * @param call fails at once with a {@link io.raftlog.BackpressureException} when it is refused
   * @return the result of the call that was not refused
   * @throws InterruptedException when the thread is interrupted while it waits; every call was
   *     refused
   */
  public <T> CompletableFuture<T> await(Supplier<CompletableFuture<T>> call)
      throws InterruptedException {
    NonBlockingThread.checkMayWait();
    if (!line.isLocked()) {
      CompletableFuture<T> called = call.get();
      if (!Futures.isRefused(called)) {
        return called;
      }
    }
    line.lockInterruptibly();
    Thread thread = Thread.currentThread();
    try {
      while (true) {
        first.add(thread); // before the call: if room is made after it was refused, this is woken
        CompletableFuture<T> called = call.get();
        if (!Futures.isRefused(called)) {
          return called;
        }
        LockSupport.parkNanos(this, RETRY_NANOS);
        if (Thread.interrupted()) {
          throw new InterruptedException(
              "interrupted while waiting for capacity; nothing was appended");
        }
      }
    } finally {
      first.remove(thread);
      line.unlock();
    }
  }
}
