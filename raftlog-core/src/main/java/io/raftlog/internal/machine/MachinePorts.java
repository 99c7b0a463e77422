package io.raftlog.internal.machine;

import java.util.concurrent.CompletableFuture;

/** A state machine's threads, clocks and random numbers. The simulator has its own. Any thread. */
public interface MachinePorts {
  /** Makes the state machine's thread run a round soon. */
  void wakeUp();

  /** Waits a limited time for the state machine's thread to end, and then abandons the thread. */
  void awaitEnd();

  /** The monotonic clock of the replica. */
  long nowNanos();

  long wallMillis();

  /** A positive random number. */
  long nonce();

  /** Runs a job that may block on the background thread, after the jobs before it. */
  void inBackground(Runnable job);

  /** Blocks the background thread until a future has completed or failed. */
  void awaitDone(CompletableFuture<?> future);

  /** Blocks the background thread for a time. */
  void sleep(long nanos);
}
