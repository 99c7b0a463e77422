package io.raftlog.internal.events;

import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RunKind;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.internal.support.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The steps in which a call of {@link AppendLoop} or {@link RequestLoop} asks the leader. */
record Attempts(ReplicaBackend log, EventCall<?> call) {
  /** Runs a step once this member has all records that the leader has committed now. */
  void catchUp(Runnable step) {
    call.after(
        log.readEnd(
            MemberEvents.LINEARIZABLE.withTimeout(Duration.ofNanos(log.appendTimeoutNanos()))),
        end -> step.run());
  }

  /**
   * Asks the leader to append records, unless they conflict with a record at or after an offset.
   *
   * @param afterElection runs instead of the attempt if no leader is known, once there is one. A
   *     timeout meanwhile can still report that nothing was appended
   * @param afterAttempt runs when this member has applied the leader's decision
   */
  void attempt(
      RunKind kind,
      long checkedOffset,
      RecordBodies records,
      Runnable afterElection,
      Runnable afterAttempt) {
    if (log.status().leader().isEmpty()) {
      catchUp(afterElection);
    } else if (call.tryBeginAttempt()) {
      CompletableFuture<Boolean> attempt =
          log.replica().appends().attempt(kind, checkedOffset, records);
      call.after(
          attempt.whenComplete(
              (wasSent, thrown) ->
                  call.attemptEnded(thrown == null ? wasSent : maySucceed(thrown))),
          wasSent -> afterAttempt.run());
    }
  }

  private static boolean maySucceed(Throwable thrown) {
    return !(Futures.cause(thrown) instanceof RaftLogException known)
        || known.fate() != RaftLogException.Fate.NOT_APPENDED;
  }

  /** Counts a stored append, as a duplicate if the call has made no attempt so far. */
  void report(ConditionalAppend append) {
    Probe probe = log.probe();
    if (probe != null) {
      int appends = call.wasSent() ? 1 : 0;
      long records = (long) appends * append.records().count();
      probe.appended(appends, records, appends * append.bytes(), 1 - appends);
    }
  }
}
