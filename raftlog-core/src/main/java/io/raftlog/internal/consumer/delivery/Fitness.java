package io.raftlog.internal.consumer.delivery;

import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.Collection;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance is fit (healthy enough) to own slices. The leader assigns slices to
 * an unfit consumer only if the group has no fit consumer. Used only by the serial tasks of its
 * {@code GroupConsumer}.
 *
 * <p>A single timeout does not make a consumer unfit, because a consumer without slices could not
 * show that the record was the cause. The exception is a group with a dead-letter log and at most
 * two attempts, where the first timeout already hands the record over. Timeouts after a record's
 * second attempt are blamed on the record.
 *
 * <p>A consumer is unfit in these cases:
 *
 * <ul>
 *   <li>Its member has not been ready since it started, so the handler may find other logs, key
 *       indexes or state machines unusable: until the member is first ready.
 *   <li>Its member's disk is exhausted, or its replica has lagged for {@link
 *       Timings#MAX_LAG_NANOS}: until the member has recovered.
 *   <li>A read, a commit or the check of its database has been stuck for {@link
 *       Timings#SLOW_NANOS}: for the {@linkplain Timings#PROBATION_NANOS probation}, because a
 *       consumer without slices cannot see whether the stall is over.
 *   <li>Calls with two different records exceed the handler timeout without a success in between,
 *       or the handler throws {@code UnfitInstanceException}: until one of its calls succeeds, or
 *       for the probation.
 *   <li>Two calls with the same record exceed the handler timeout without a success in between:
 *       until one of its calls succeeds, or until it has been without slices for a backoff, a
 *       handler timeout and twice {@link Timings#WRITE_NANOS}, in which another instance tries the
 *       record. At most for the probation.
 *   <li>64 calls have timed out and have not returned ({@code AbandonedCalls}): until one of these
 *       calls returns.
 * </ul>
 */
public final class Fitness {
  /**
   * A past stall. It keeps the consumer unfit for {@link Timings#PROBATION_NANOS}, or until the
   * consumer has been without slices for {@code standbyNanos}.
   */
  private record Stall(String why, long atNanos, long standbyNanos) {}

  final AbandonedCalls abandoned = new AbandonedCalls();

  private final ConsumeCall call;
  private OptionalLong laggingSinceNanos = OptionalLong.empty();
  private OptionalLong unclaimedSinceNanos = OptionalLong.empty();
  private OptionalLong standbySinceNanos = OptionalLong.empty();
  private @Nullable String cause;

  /**
   * Whether the member has yet to become ready. Its other logs, key indexes and state machines,
   * which a handler may use, can be far behind the consumed log. This is no fault, so it is not
   * reported as a problem.
   */
  private boolean isStarting;

  /** The first offset of the last call that has timed out, unless a call has succeeded since. */
  private OptionalLong timedOutOffset = OptionalLong.empty();

  /**
   * The last stuck read, claim or commit, or a lack of threads. A successful call does not end it.
   */
  private @Nullable Stall ofInstance;

  /** The last stall of the handler or of the check of its database. A successful call ends it. */
  private @Nullable Stall ofHandler;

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
    isStarting = call.ports().isStarting();
    abandoned.removeReturned();
    laggingSinceNanos = since(log.leader().isPresent() && !log.caughtUp(), laggingSinceNanos, now);
    unclaimedSinceNanos = since(isUnclaimed, unclaimedSinceNanos, now);
    standbySinceNanos = since(slices.isEmpty(), standbySinceNanos, now);
    if (hasExhaustedDisk(log)) {
      cause = "this member's disk is exhausted, so it receives no records; free disk space";
    } else if (now - laggingSinceNanos.orElse(now) >= Timings.MAX_LAG_NANOS) {
      cause =
          "the replica that serves this instance has been behind the leader for 5 s; check its disk and network, and its JVM for a long pause";
    } else if (abandoned.isFull()) {
      cause =
          "%s handler calls have timed out and never returned; restart this instance"
              .formatted(abandoned.count());
    } else {
      cause = findStall(slices, reads, now);
      if (cause != null) {
        stalled(cause, false);
      }
    }
    ofInstance = unlessExpired(ofInstance, now);
    ofHandler = unlessExpired(ofHandler, now);
  }

  private @Nullable Stall unlessExpired(@Nullable Stall stall, long now) {
    return stall == null
            || now - stall.atNanos >= Timings.PROBATION_NANOS
            || now - standbySinceNanos.orElse(now) >= stall.standbyNanos
        ? null
        : stall;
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

  public void setReported(@Nullable String why) {
    reported = why;
  }

  void succeeded() {
    ofHandler = null;
    timedOutOffset = OptionalLong.empty();
  }

  /**
   * Records a handler timeout, and returns whether it makes the consumer unfit. One timeout may be
   * caused by its record, so the consumer becomes unfit only at the next timeout without a success
   * in between. If both calls began with the same record, the cause is still unknown, and the
   * consumer stands by only while another instance tries that record.
   *
   * @param offset the offset of the call's first record
   * @param records the number of records in the call
   * @param usedAttempts the attempts that the first record had used before the call
   */
  boolean timedOut(String why, long offset, int records, int usedAttempts) {
    if (usedAttempts > 1) {
      return false; // the record keeps failing, so it is the more likely cause
    }
    OptionalLong previous = timedOutOffset;
    timedOutOffset = OptionalLong.of(offset);
    // With so few attempts, a second timeout here would send the record to the dead-letter log.
    boolean mustMoveNow =
        usedAttempts == 0
            && call.options().deadLetters().isPresent()
            && call.options().attempts() <= 2;
    if (records > 1 || (previous.isEmpty() && !mustMoveNow)) {
      return false;
    }
    if (previous.isPresent() && !previous.equals(timedOutOffset)) {
      stalled(why, true);
    } else if (ofHandler == null) {
      ofHandler = new Stall(why, call.nowNanos(), nextAttemptNanos(usedAttempts + 1));
      standbySinceNanos = OptionalLong.empty();
    }
    return true;
  }

  /** The time that another instance needs to claim a slice, make one attempt and commit. */
  private long nextAttemptNanos(int usedAttempts) {
    long timeoutNanos = call.options().handlerTimeout().orElseThrow().toNanos();
    return call.backoffNanos(usedAttempts)
        + Math.min(timeoutNanos, Timings.PROBATION_NANOS)
        + 2 * Timings.WRITE_NANOS;
  }

  /**
   * Records a stall, which makes the consumer unfit for {@link Timings#PROBATION_NANOS}. If {@code
   * untilSuccess} is true, a successful handler call ends that time early.
   */
  void stalled(String why, boolean untilSuccess) {
    Stall stall = new Stall(why, call.nowNanos(), Long.MAX_VALUE);
    if (untilSuccess) {
      ofHandler = stall;
    } else {
      ofInstance = stall;
    }
  }

  public boolean isFit() {
    return !isStarting
        && cause == null
        && ofInstance == null
        && ofHandler == null
        && reported == null;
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
    Stall last = ofHandler != null ? ofHandler : ofInstance;
    String lastStall = last == null ? null : last.why;
    String why = cause != null ? cause : reported != null || hasSlices ? reported : lastStall;
    return why == null ? null : ConsumerProblem.unfit(why, hasSlices);
  }
}
