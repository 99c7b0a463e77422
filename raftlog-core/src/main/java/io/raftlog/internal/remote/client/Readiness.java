package io.raftlog.internal.remote.client;

import io.raftlog.internal.remote.wire.FailoverTimings;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client is ready. Its calls only wait during a failover or an election, so a
 * client that was ready stays ready for a grace period. Otherwise the restart of one member would
 * make a load balancer remove all of that member's clients. Guarded by the lock of the {@link
 * MemberLink}.
 */
final class Readiness {
  private final MemberLink link;

  /** When the client could last use all its logs; null until it could. */
  private @Nullable Long servedNanos;

  /** When the client last left a member; null until it has left one. */
  private @Nullable Long leftNanos;

  Readiness(MemberLink link) {
    this.link = link;
  }

  /** A connection alone does not start a grace period, so the client waits for its first log. */
  void beforeOpeningLog() {
    if (link.logs.active().stream().noneMatch(log -> log.mirror.isKnown() || log.isAbsent())) {
      servedNanos = null;
    }
  }

  void beforeLeavingMember() {
    if (link.isOpen()) {
      var unused = update();
      leftNanos = link.nowNanos();
    }
  }

  /** Returns whether the client can use all its logs, or is within its grace period. */
  boolean update() {
    if (link.isOpen() && link.logs.active().stream().allMatch(Readiness::isServedOrAbsent)) {
      if (problemOfLogs().isPresent()) {
        // Only a state machine is stalled. On a member that has just restarted, it may catch up.
        return isRecent(servedNanos) && isRecent(leftNanos);
      }
      servedNanos = link.nowNanos();
      return true;
    }
    return isRecent(servedNanos);
  }

  private static boolean isServedOrAbsent(LogChannel log) {
    return log.isServed() || log.isAbsent();
  }

  /** The grace period ends early if a log's calls time out sooner. */
  private boolean isRecent(@Nullable Long nanos) {
    long graceNanos = FailoverTimings.READY_GRACE_NANOS;
    for (LogChannel log : link.logs.active()) {
      graceNanos = Math.min(graceNanos, log.mirror.state.getAppendTimeoutNanos());
    }
    return nanos != null && link.nowNanos() - nanos < graceNanos;
  }

  /**
   * Returns why the member cannot serve one of the open logs. A stalled state machine is reported
   * only if no other log works. It usually stalls on all members, so reporting it would mark every
   * client that uses it as unhealthy.
   */
  Optional<String> problemOfLogs() {
    Optional<String> stalled = Optional.empty();
    boolean hasWorkingLog = false;
    for (LogChannel log : link.logs.active()) {
      Optional<String> found = log.problem();
      if (found.isEmpty()) {
        hasWorkingLog |= !log.isAbsent();
      } else if (log.isServed()) {
        stalled = found;
      } else {
        return found;
      }
    }
    return hasWorkingLog ? Optional.empty() : stalled;
  }
}
