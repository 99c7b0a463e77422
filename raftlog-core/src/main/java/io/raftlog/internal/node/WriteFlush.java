package io.raftlog.internal.node;

import io.raftlog.NodeClosedException;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.internal.shared.writes.WriteAccount;
import java.util.concurrent.TimeUnit;

/**
 * Flushes the application's writes when a node or client closes. Runs on the closing thread.
 *
 * <ol>
 *   <li>Wait for the pending registrations of producers, whose callbacks may still append.
 *   <li>Reject new writes, and wait until every accepted write has an outcome.
 *   <li>Report the records that may be lost.
 * </ol>
 */
record WriteFlush(WriteAccount writes, InstanceRuntime runtime) {
  /** How long another thread may need to check the future of a call that has just failed. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  void await(NodeClosedException cause, long beganNanos, long timeoutNanos) {
    // Producer registrations complete on the callback thread, so do not wait for them if this may
    // be that thread.
    if (!NonBlockingThread.isCurrent()) {
      runtime.waitWhile(writes::hasRegistrations, beganNanos, timeoutNanos);
    }
    writes.rejectNew(cause);
    runtime.waitWhile(writes::hasUndecided, beganNanos, timeoutNanos);
  }

  /** See {@link WriteAccount#report}. */
  void report(String advice) {
    writes.seal();
    runtime.waitWhile(writes::hasUnreportedFailure, runtime.timer().nowNanos(), CHECK_NANOS);
    writes.report(advice);
  }
}
