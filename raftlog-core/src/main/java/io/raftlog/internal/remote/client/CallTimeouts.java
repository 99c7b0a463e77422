package io.raftlog.internal.remote.client;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.NoLeaderException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.remote.proto.Fault;
import io.raftlog.internal.remote.wire.Faults;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the calls of a {@link LogChannel} time out, and with which exception. Guarded by the
 * lock of the {@link MemberLink}.
 */
final class CallTimeouts {
  /**
   * How long the client waits beyond a call's timeout before failing the call itself. The member
   * may still send a failure that explains the cause more precisely.
   */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final MemberLink link;
  private final LogChannel log;
  private final Outbox outbox;

  CallTimeouts(MemberLink link, LogChannel log, Outbox outbox) {
    this.link = link;
    this.log = log;
    this.outbox = outbox;
  }

  /**
   * Fails the calls that have timed out.
   *
   * @param wasPaused whether this process has just been paused, so that responses may be unread
   */
  void failOverdue(long nowNanos, boolean wasPaused) {
    if (outbox.isEmpty()) {
      return;
    }
    outbox
        .removeUnsent(call -> hasTimedOut(call, nowNanos - call.calledNanos) && !awaitsTurn(call))
        .forEach(call -> log.fail(call, timeoutFailure(call)));
    if (!wasPaused) {
      outbox.allSent().filter(call -> isOverdue(call, nowNanos)).toList().forEach(this::expire);
    }
  }

  /**
   * Whether a call is a producer's append that is only waiting for its turn on a slow link. Such an
   * append does not time out, because its failure would waste the uploads of the appends behind it.
   */
  private boolean awaitsTurn(Call call) {
    return call.belongsToHandle && call.isInOrder() && call.delay.isEmpty() && log.isServed();
  }

  private boolean hasTimedOut(Call call, long elapsedNanos) {
    return elapsedNanos
        >= (call.timeoutNanos == 0 ? log.mirror.state.getAppendTimeoutNanos() : call.timeoutNanos);
  }

  /**
   * Whether a sent call should time out without the member's response. Calls of producers and
   * subscribers never time out this way, because they would only be retried. A read does not time
   * out while data is being transferred, because its timeout does not cover the transfer.
   *
   * <p>A write's timeout starts again when it is sent, as on the member. Behind a long backlog,
   * each write would otherwise be sent just before its deadline, take effect, fail, and be retried.
   * The time until the end of an outage still counts, so an outage does not double the timeout.
   */
  private boolean isOverdue(Call call, long nowNanos) {
    boolean isRead = call.kind == Call.Kind.READ;
    long startNanos = isRead ? call.calledNanos : call.sentNanos - call.outageNanos;
    return !call.belongsToHandle
        && !call.isExpired
        && hasTimedOut(call, nowNanos - startNanos - GRACE_NANOS)
        && !(isRead && link.isTransferring(nowNanos));
  }

  /**
   * Fails a sent call that has timed out. An append stays in the outbox, because its reply still
   * matters: if the member throttles it, the later appends must be resent.
   */
  void expire(Call call) {
    Fault fault = call.heldFault;
    String who =
        call.isCommand && log.mirror.state.getMachineStalled()
            ? "the member's state machine is stopped or far behind, and"
            : "the member";
    if (fault != null) {
      outbox.remove(call);
      log.fail(call, Faults.decode(fault, call.about));
    } else if (call.kind == Call.Kind.READ) {
      log.cancel(call);
      log.fail(
          call,
          new NoLeaderException(
              "log %s: the member has not answered the read or query in time%s; retry, or raise the timeout"
                  .formatted(
                      log.logId,
                      log.isServed()
                          ? ", probably because its disk or its state machine is busy"
                          : "")));
    } else {
      log.fail(
          call,
          new AppendOutcomeUnknownException(
              "log %s: %s has not answered in time. The call may take effect; it can be retried unless it is a command without a request id"
                  .formatted(log.logId, who)));
      call.isExpired = true;
    }
  }

  /** Returns the failure of a call that has timed out before it was sent. */
  RaftLogException timeoutFailure(Call call) {
    if (log.mirror.isAttached) {
      return new BackpressureException(
          call.delay.isEmpty()
              ? "log %s: the call timed out behind earlier calls of this client, and had no effect; retry later"
                  .formatted(log.logId)
              : call.delay);
    }
    return new NoLeaderException(
        "log %s: no member accepted the call before its timeout: %s"
            .formatted(log.logId, log.whyUnserved()));
  }
}
