package io.raftlog.internal.handles.consume;

import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance is fit (healthy enough) to own slices. The leader assigns slices to
 * an unfit consumer only if the group has no fit one. Owned by the consumer's serial tasks.
 */
final class Fitness {
  /**
   * The limit on timed-out handler calls that ignore their interrupt. Each occupies one of the
   * instance's 256 delivery threads.
   */
  private static final int MAX_ABANDONED_CALLS = 64;

  private final ConsumeCall call;
  private final List<Delivery> abandoned = new ArrayList<>(0);
  private OptionalLong laggingSinceNanos = OptionalLong.empty();
  private OptionalLong unclaimedSinceNanos = OptionalLong.empty();
  private @Nullable String cause;
  private @Nullable String lastStall;
  private long lastStallNanos;

  /**
   * Whether the handler itself reported the last stall, so that its next success clears the stall.
   */
  private boolean endsWithSuccess;

  /** Why the application considers this instance unfit, until it says otherwise. */
  private @Nullable String reported;

  Fitness(ConsumeCall call) {
    this.call = call;
  }

  /**
   * Re-evaluates the fitness. {@code isUnclaimed} means that the consumer has been assigned slices
   * but holds none.
   */
  void check(LogStatus log, Collection<Slice> slices, SliceReads reads, boolean isUnclaimed) {
    long now = call.nowNanos();
    abandoned.removeIf(Delivery::isDone);
    laggingSinceNanos = since(log.leader().isPresent() && !log.caughtUp(), laggingSinceNanos, now);
    unclaimedSinceNanos = since(isUnclaimed, unclaimedSinceNanos, now);
    if (hasExhaustedDisk(log)) {
      cause = "this member's disk is exhausted, so it receives no records; free disk space";
    } else if (now - laggingSinceNanos.orElse(now) >= Timings.MAX_LAG_NANOS) {
      cause =
          "the replica that serves this instance has been behind the leader for 5 s; check its disk and network";
    } else if (!mayCallHandler()) {
      cause =
          "%s handler calls have timed out and never returned; restart this instance"
              .formatted(abandoned.size());
    } else {
      cause = findStall(slices, reads, now);
      if (cause != null) {
        stalled(cause, false);
      }
    }
    if (now - lastStallNanos >= Timings.PROBATION_NANOS) {
      lastStall = null;
    }
  }

  private static OptionalLong since(boolean holds, OptionalLong sinceNanos, long now) {
    return holds ? OptionalLong.of(sinceNanos.orElse(now)) : OptionalLong.empty();
  }

  private static boolean hasExhaustedDisk(LogStatus log) {
    return log.disk().filter(disk -> disk.level() == DiskSpace.Level.EXHAUSTED).isPresent();
  }

  private @Nullable String findStall(Collection<Slice> slices, SliceReads reads, long now) {
    int hung = 0;
    for (Slice slice : slices) {
      String stall = Stalls.ofInstance(slice, now);
      if (stall != null) {
        return stall;
      }
      hung += Stalls.hungBatch(slice, call.options(), now) == null ? 0 : 1;
    }
    if (now - unclaimedSinceNanos.orElse(now) >= Timings.SLOW_NANOS) {
      return "no assigned slice could be claimed for 10 s; check this instance's log, permissions and callback executor";
    }
    return hung >= call.options().threads() && hung < call.options().slices()
        ? "all handler threads have been busy for a minute; raise withThreads, or set withHandlerTimeout"
        : reads.stall(now);
  }

  /** Counts a timed-out call until its thread is free again. */
  void abandoned(Delivery delivery) {
    abandoned.add(delivery);
  }

  void setReported(@Nullable String why) {
    reported = why;
  }

  void succeeded() {
    if (endsWithSuccess) {
      lastStall = null;
    }
  }

  /** Makes the consumer unfit for the probation time, or only until a handler call succeeds. */
  void stalled(String why, boolean untilSuccess) {
    endsWithSuccess = untilSuccess;
    lastStall = why;
    lastStallNanos = call.nowNanos();
  }

  boolean mayCallHandler() {
    return abandoned.size() < MAX_ABANDONED_CALLS;
  }

  boolean isFit() {
    return cause == null && lastStall == null && reported == null;
  }

  /** Whether a {@link #check} of idle slices would change nothing. */
  boolean isAtRest(LogStatus log) {
    return isFit()
        && log.caughtUp()
        && laggingSinceNanos.isEmpty()
        && unclaimedSinceNanos.isEmpty()
        && !hasExhaustedDisk(log);
  }

  /**
   * Returns why the consumer is unfit, or null if it is fit. A past stall is reported only once the
   * consumer has no slices.
   */
  @Nullable ConsumerProblem problem(boolean hasSlices) {
    String why = cause != null ? cause : reported != null || hasSlices ? reported : lastStall;
    return why == null ? null : ConsumerProblem.unfit(why, hasSlices);
  }
}
