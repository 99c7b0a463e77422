package io.raftlog.simulation.cluster;

import java.util.concurrent.Semaphore;

/**
 * Runs a job that blocks. The job has a real thread, but either that thread or the simulator's
 * runs, never both. So a run stays deterministic.
 */
public final class Coroutine {
  /**
   * Unwinds the stack of a job whose process has ended. It is an {@code Error} because jobs catch
   * exceptions.
   */
  private static final class Unwound extends Error {
    private static final long serialVersionUID = 1;
  }

  private final Semaphore jobsTurn = new Semaphore(0);
  private final Semaphore simulatorsTurn = new Semaphore(0);
  private boolean isUnwinding;
  private boolean hasEnded;

  /** Creates a suspended job. */
  public Coroutine(Runnable job) {
    Thread thread = new Thread(() -> run(job), "simulated-background");
    thread.setDaemon(true);
    thread.start();
  }

  private void run(Runnable job) {
    jobsTurn.acquireUninterruptibly();
    try {
      if (!isUnwinding) {
        job.run();
      }
    } catch (Unwound e) {
      // The process has ended.
    } finally {
      hasEnded = true;
      simulatorsTurn.release();
    }
  }

  /**
   * Runs the job until it suspends or ends. Returns whether it has ended. Called on the simulator's
   * thread.
   */
  public boolean resume() {
    if (!hasEnded) {
      jobsTurn.release();
      simulatorsTurn.acquireUninterruptibly();
    }
    return hasEnded;
  }

  /** Blocks until the next {@link #resume}. Called on the job's thread. */
  public void suspend() {
    if (!isUnwinding) {
      simulatorsTurn.release();
      jobsTurn.acquireUninterruptibly();
    }
    if (isUnwinding) {
      throw new Unwound();
    }
  }

  /** Ends the job. Called on the simulator's thread. */
  public void unwind() {
    isUnwinding = true;
    resume();
  }
}
