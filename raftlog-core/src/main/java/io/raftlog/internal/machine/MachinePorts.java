package io.raftlog.internal.machine;

import java.util.concurrent.CompletableFuture;

/**
 * Gives a state machine its threads, clocks and random numbers, so that the simulator can replace
 * them. Any thread may call these methods.
 */
public interface MachinePorts {
  /** Wakes the thread that applies commands, so that it checks for work soon. */
  void wakeUp();

  /** Waits a limited time for the apply thread to end, and abandons the thread if it does not. */
  void awaitEnd();

  /** The monotonic clock of the replica. */
  long nowNanos();

  long wallMillis();

  /** A positive random number. */
  long nonce();

  /**
   * Runs a job on the background (snapshot) thread, after all jobs submitted earlier. The job may
   * block.
   */
  void inBackground(Runnable job);

  /** Blocks the background thread until a future has completed or failed. */
  void awaitDone(CompletableFuture<?> future);

  /** Blocks the background thread for the given time. */
  void sleep(long nanos);
}
