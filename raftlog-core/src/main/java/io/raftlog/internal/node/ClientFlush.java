package io.raftlog.internal.node;

import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.internal.handles.UnflushedRecords;
import io.raftlog.internal.remote.client.MemberLink;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.internal.shared.Printable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes a closing client's records, and logs a warning about any records that it has to abandon.
 * Runs on the thread that closes the client.
 *
 * <p>The flush first waits for pending producer registrations, whose callbacks may still append. It
 * then rejects new records, waits until every accepted record has an outcome ({@code
 * UnflushedRecords}), and logs what remains.
 */
record ClientFlush(NodeId id, MemberLink link, InstanceRuntime runtime, Duration timeout) {
  private static final Logger LOG = LoggerFactory.getLogger(ClientFlush.class);

  /**
   * The maximum extra time to wait for writes without records, such as offset commits. The wait is
   * limited because subscribers may keep issuing new commits.
   */
  private static final long CONTROL_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  void run(NodeClosedException cause, Runnable releaseProducers) {
    UnflushedRecords records = link.unflushed;
    long beganNanos = runtime.timer().nowNanos();
    long timeoutNanos = LogReader.nanos(timeout);
    // Producer registrations complete on the callback thread, so do not wait for them if this may
    // be that thread.
    boolean awaitsProducers = !NonBlockingThread.isCurrent();
    runtime.waitWhile(
        () -> awaitsProducers && records.registrations() > 0, beganNanos, timeoutNanos);
    records.rejectNew(cause);
    runtime.waitWhile(() -> records.withoutOutcome() > 0, beganNanos, timeoutNanos);
    if (records.withoutOutcome() == 0) {
      releaseProducers.run();
    }
    long flushNanos = runtime.timer().nowNanos() - beganNanos;
    runtime.waitWhile(
        link::awaitsWrites, beganNanos, Math.min(timeoutNanos, flushNanos + CONTROL_WAIT_NANOS));
    report(records);
  }

  private void report(UnflushedRecords records) {
    long withoutOutcome = records.withoutOutcome();
    String state = link.problem().orElse("the client was connected");
    if (withoutOutcome > 0) {
      LOG.warn(
          "client={} closed with {} records that have no outcome after {} ms, and may be missing from the log ({}); wait for their futures before closing, or raise closeTimeout",
          id,
          withoutOutcome,
          TimeUnit.MILLISECONDS.convert(timeout),
          state);
    }
    if (records.registrations() > 0 || link.pendingControls() > 0) {
      LOG.warn(
          "client={} closed before a producer registration, commit, seek or trim had an outcome ({}); wait for its future before closing",
          id,
          state);
    }
    Throwable failure = records.firstFailure();
    if (failure != null && records.failed() == 0) {
      LOG.warn(
          "client={} could not register a producer while closing: {}", id, Printable.of(failure));
    } else if (failure != null) {
      LOG.warn(
          "client={} could not flush {} records while closing, so they may be missing from the log; the first failure was {}",
          id,
          records.failed(),
          Printable.of(failure));
    }
  }
}
