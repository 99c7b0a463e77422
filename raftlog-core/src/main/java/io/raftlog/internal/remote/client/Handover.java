package io.raftlog.internal.remote.client;

import io.raftlog.internal.remote.proto.Move;
import io.raftlog.internal.remote.proto.Reply;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Disconnects from a member that still responds, without making the outcome of a write unknown. The
 * client holds back new calls, waits for the responses to the writes that it has sent, and only
 * then disconnects. Guarded by the lock of the {@link MemberLink}.
 */
final class Handover {
  private enum Cause {
    /** The member is closing, and ends the connection itself before this timeout. */
    SHUTDOWN(5),
    /**
     * The member cannot serve one log. The client waits only for the responses to writes on the
     * other logs.
     */
    FAILURE(1),
    /**
     * Another member has fewer clients. After the timeout the client stays with its current member.
     */
    REBALANCE(1);

    final long timeoutNanos;

    Cause(int timeoutSeconds) {
      this.timeoutNanos = TimeUnit.SECONDS.toNanos(timeoutSeconds);
    }
  }

  private record Plan(Cause cause, long beganNanos, Runnable disconnect) {}

  private final MemberLink link;
  private @Nullable Plan plan;

  Handover(MemberLink link) {
    this.link = link;
  }

  /** Whether new calls must wait for the next member. */
  boolean isActive() {
    return plan != null;
  }

  void onMemberClosing() {
    link.search.cancel();
    begin(Cause.SHUTDOWN, () -> link.disconnect("the member is shutting down"));
  }

  /** Fails over to whichever member the dialer reaches next. */
  void failOver(String why) {
    if (plan == null || plan.cause() == Cause.REBALANCE) {
      link.search.cancel();
      begin(Cause.FAILURE, () -> link.disconnect(why));
    }
  }

  /**
   * Starts to switch to a member that has already accepted the client on the connection {@code
   * next}.
   */
  void moveTo(Connection next, Reply welcome, Move move) {
    String why =
        move.hasMachine()
            ? "its state machine is missing, stopped or far behind"
            : move.hasKeyIndex()
                ? "it has no working key index for log " + move.getKeyIndex()
                : "another member has fewer clients";
    boolean isFailure = move.hasMachine() || move.hasKeyIndex();
    begin(isFailure ? Cause.FAILURE : Cause.REBALANCE, () -> link.adopt(next, welcome, why));
  }

  private void begin(Cause cause, Runnable disconnect) {
    plan = new Plan(cause, link.nowNanos(), disconnect);
    maybeFinish();
  }

  /**
   * Disconnects if all writes that were sent have their responses, or if the handover has timed
   * out. A timed-out rebalance is abandoned instead. Called for each response and periodically.
   */
  void maybeFinish() {
    Plan current = plan;
    if (current == null) {
      return;
    }
    boolean isLate = link.nowNanos() - current.beganNanos() >= current.cause().timeoutNanos;
    if (isLate && current.cause() == Cause.REBALANCE) {
      link.search.giveUp();
    } else if (isLate
        || link.logs.active().stream()
            .filter(log -> current.cause() != Cause.FAILURE || log.problem().isEmpty())
            .noneMatch(LogChannel::awaitsOutcome)) {
      current.disconnect().run();
    }
  }

  void cancel() {
    plan = null;
  }
}
