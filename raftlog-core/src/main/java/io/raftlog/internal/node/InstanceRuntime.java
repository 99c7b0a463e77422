package io.raftlog.internal.node;

import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.events.RequestQueue;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The clocks, random numbers, threads and waits of a node or a client. Production uses {@link
 * SystemRuntime}; the simulator supplies virtual time and seeded random numbers. Thread-safe.
 */
public interface InstanceRuntime {
  /** The interval at which {@link #waitWhile} checks its condition. */
  long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The monotonic clock and the timer. */
  TaskTimer timer();

  /** The wall clock, in milliseconds since 1970. */
  LongSupplier wallClock();

  /** Creates a generator that only one thread at a time may use. */
  RandomGenerator newRandom();

  /** Returns a random number above 0, which identifies a consumer, a claim or a seek. */
  long nonce();

  /** See {@link RequestQueue#MAX_CALLS}. The simulator lowers it, so that batches form. */
  default int maxRequestCalls() {
    return RequestQueue.MAX_CALLS;
  }

  /** The executor that completes the application's futures. */
  Callbacks callbacks();

  /** The threads that call subscribers and handlers. */
  DeliveryThreads deliveries();

  /** Starts a consumer's read. Production times the read for the log's observers. */
  CompletableFuture<ReadResult> readForConsumer(
      LogPort log, long offset, ReadOptions options, ReadLease lease, @Nullable SliceFilter filter);

  /** Blocks the calling thread, ignoring interrupts. */
  void sleep(long nanos);

  /** Blocks until a future has completed or failed, ignoring interrupts. */
  void awaitDone(CompletableFuture<?> future);

  /** Like {@link #awaitDone(CompletableFuture)}, but returns false after a timeout. */
  boolean awaitDone(CompletableFuture<?> future, long timeoutNanos);

  /** Polls a condition until it is false or a time limit has passed, ignoring interrupts. */
  default void waitWhile(BooleanSupplier condition, long beganNanos, long limitNanos) {
    while (condition.getAsBoolean() && timer().nowNanos() - beganNanos < limitNanos) {
      sleep(POLL_NANOS);
    }
  }

  /**
   * Shuts down the delivery threads, then runs {@code lastCalls}, which may still complete futures,
   * and finally shuts down the callback thread and the timer.
   */
  void shutdown(Runnable lastCalls);

  /**
   * Waits a limited time, after {@link #shutdown}, for the queued callbacks to run and the threads
   * to end.
   */
  void awaitCallbacks();
}
