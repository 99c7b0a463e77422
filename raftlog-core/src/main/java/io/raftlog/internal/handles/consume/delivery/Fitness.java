package io.raftlog.internal.handles.consume.delivery;

import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.internal.handles.consume.call.ConsumeCall;
import io.raftlog.internal.handles.consume.call.Timings;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance is fit (healthy enough) to own slices. The leader assigns slices to
 * an unfit consumer only if the group has no fit consumer. Used only by the serial tasks of its
 * {@code GroupConsumer}.
 */
public final class Fitness {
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
   * Whether the next successful handler call clears {@link #lastStall}. That is the case if the
   * stall was caused by the handler, or by the check of the consumer's database.
   */
  private boolean endsWithSuccess;

  /**
   * The reason that the application has given for declaring this instance unfit, or null. It stays
   * until the application clears it.
   */
  private @Nullable String reported;

  public Fitness(ConsumeCall call) {
    this.call = call;
  }

  /**
   * Re-evaluates the fitness. {@code isUnclaimed} means that the consumer has been assigned slices
   * but holds none.
   */
  public void check(
      LogStatus log, Collection<Slice> slices, SliceReads reads, boolean isUnclaimed) {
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

  public void setReported(@Nullable String why) {
    reported = why;
  }

  void succeeded() {
    if (endsWithSuccess) {
      lastStall = null;
    }
  }

  /**
   * Records a stall, which makes the consumer unfit for {@link Timings#PROBATION_NANOS}. If {@code
   * untilSuccess} is true, a successful handler call ends that time early.
   */
  void stalled(String why, boolean untilSuccess) {
    endsWithSuccess = untilSuccess;
    lastStall = why;
    lastStallNanos = call.nowNanos();
  }

  boolean mayCallHandler() {
    return abandoned.size() < MAX_ABANDONED_CALLS;
  }

  public boolean isFit() {
    return cause == null && lastStall == null && reported == null;
  }

  /**
   * Whether the consumer is fit and its log is healthy, so that {@link #check} can be skipped while
   * the slices are idle.
   */
  public boolean isQuiescent(LogStatus log) {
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
  public @Nullable ConsumerProblem problem(boolean hasSlices) {
    String why = cause != null ? cause : reported != null || hasSlices ? reported : lastStall;
    return why == null ? null : ConsumerProblem.unfit(why, hasSlices);
  }
}
