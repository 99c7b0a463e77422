package io.raftlog.internal.consumer;

import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.FailingRecord;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.ProblemKind;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.delivery.Slice;
import io.raftlog.internal.consumer.delivery.SliceWork;
import io.raftlog.internal.consumer.delivery.Stalls;
import io.raftlog.internal.shared.LostDisks;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.ConsumerProblem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and logs a consumer's status. Used only by the serial tasks of its {@link GroupConsumer};
 * any thread may read the status.
 */
final class StatusReporter {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);

  private record Snapshot(
      ConsumerStatus.State state,
      List<Integer> slices,
      @Nullable ConsumerProblem problem,
      @Nullable Instant nextAttempt) {}

  private final ConsumeCall call;
  private final SliceWork work;
  private final CountChangeWait countChangeWait;
  private final RateLimit warnings = RateLimit.forWarnings();
  private volatile @Nullable ConsumerProblem handlerWarning;
  private volatile @Nullable OutboxBacklog outbox;
  private volatile List<FailingRecord> failing = List.of();
  private @Nullable ConsumerProblem reported;
  private volatile Snapshot last =
      new Snapshot(ConsumerStatus.State.STANDBY, List.of(), null, null);

  StatusReporter(ConsumeCall call, SliceWork work) {
    this.call = call;
    this.work = work;
    this.countChangeWait = new CountChangeWait(call);
  }

  ConsumerStatus current() {
    Snapshot now = last;
    ConsumerProblem warning = now.state == ConsumerStatus.State.STOPPED ? null : handlerWarning;
    ConsumerProblem shown =
        warning != null && (now.problem == null || isPlanned(now.problem)) ? warning : now.problem;
    return new ConsumerStatus(
        call.group().toString(),
        call.ports().self(),
        now.state,
        now.slices,
        work.handled.sum(),
        work.retries.failures.get(),
        work.retries.deadLetters.get(),
        now.problem == null ? OptionalLong.empty() : now.problem.offset(),
        shown == null ? "" : shown.text(),
        shown == null ? ProblemKind.NONE : shown.kind(),
        failing,
        Optional.ofNullable(outbox),
        Optional.ofNullable(now.nextAttempt));
  }

  /**
   * Sets the backlog of the application's database outbox, which heartbeats report to the other
   * nodes. Any thread may call this.
   */
  void setOutboxBacklog(@Nullable OutboxBacklog backlog) {
    outbox = backlog;
  }

  /** Whether a problem only explains a wait that ends by itself, and needs no attention. */
  private static boolean isPlanned(ConsumerProblem problem) {
    return problem.kind() == ProblemKind.DELAYED
        || problem.kind() == ProblemKind.EXAMINING
        || problem.kind() == ProblemKind.WAITING_KEYS;
  }

  /** Sets the problem that the application has reported, which the next update shows. */
  void setReported(@Nullable ConsumerProblem problem) {
    reported = problem;
  }

  /** Reports the most urgent problem, of a slice or of the whole consumer. */
  void update(
      Collection<Slice> slices, long leaseEndNanos, @Nullable ConsumerProblem... ofConsumer) {
    long now = call.nowNanos();
    ConsumerProblem worst = reported;
    ConsumerProblem worstStall = null;
    Instant nextAttempt = null;
    List<Integer> owned = new ArrayList<>();
    List<FailingRecord> nowFailing = new ArrayList<>();
    for (Slice slice : slices) {
      ConsumerProblem warning = slice.warning.getAndSet(null);
      if (warning != null) {
        handlerWarning = warning;
      }
      ConsumerProblem stall = Stalls.ofRecord(slice, work.store, call, now);
      if (stall != null && !Objects.equals(worse(worstStall, stall), worstStall)) {
        worstStall = stall;
        nextAttempt = Stalls.nextAttempt(slice, call);
      }
      if (stall != null && stall.offset().isPresent()) {
        long offset = stall.offset().getAsLong();
        nowFailing.add(new FailingRecord(slice.index, offset, Stalls.rootCause(slice, offset)));
      }
      if (slice.claim.isHeld()) {
        owned.add(slice.index);
      }
    }
    worst = worse(worst, worstStall);
    failing = List.copyOf(nowFailing);
    for (ConsumerProblem problem : ofConsumer) {
      worst = worse(worst, problem);
    }
    boolean mayBeRestart = false;
    if (worst == null && now - leaseEndNanos >= Timings.SLOW_NANOS) {
      worst = missingLeader();
      mayBeRestart = now - leaseEndNanos < Timings.RESTART_NANOS;
    }
    ConsumerProblem countChange = countChangeWait.update(!owned.isEmpty(), now);
    worst = worse(worst, countChange);
    if (worst != null && worst.equals(countChange) && !worst.equals(last.problem)) {
      // This wait is part of a rolling update, and lasts as long as the update does.
      LOG.info("{} is {}", call.label(), Printable.of(worst.text()));
    }
    if (!owned.equals(last.slices)
        && slices.stream().allMatch(slice -> slice.claim.isHeld() && !slice.isRetired())) {
      LOG.info(
          "{} owns {} of {} slices: {}",
          call.label(),
          owned.size(),
          call.options().slices(),
          owned);
    }
    ConsumerStatus.State usual =
        owned.isEmpty() ? ConsumerStatus.State.STANDBY : ConsumerStatus.State.ACTIVE;
    last =
        new Snapshot(
            worst != null && worst.isBlocking() ? ConsumerStatus.State.BLOCKED : usual,
            owned,
            worst,
            Objects.equals(worst, worstStall) ? nextAttempt : null);
    // Do not warn about retries that do not block, because each attempt is already logged.
    if (worst != null
        && (worst.isBlocking() || worst.offset().isEmpty())
        && !isPlanned(worst)
        && !worst.equals(countChange)
        && !mayBeRestart
        && warnings.isDue(now)) {
      LOG.warn(
          "{} state={}{}: {}",
          call.label(),
          last.state,
          worst.offset().isPresent() ? " offset=" + worst.offset().getAsLong() : "",
          Printable.of(worst.text()));
    }
  }

  private ConsumerProblem missingLeader() {
    String text =
        call.log().isRemote() || call.log().status().formed()
            ? "has not heard from the log's leader for 10 s; check that this instance can reach a majority of the members, and that its JVM has not paused"
            : "has no copy of its log yet. A first start needs all members, and a leader fills a replaced disk automatically. "
                + LostDisks.IF_NO_LEADER;
    return ConsumerProblem.notice(text + call.ports().absentMembers());
  }

  private static @Nullable ConsumerProblem worse(
      @Nullable ConsumerProblem first, @Nullable ConsumerProblem second) {
    return first == null || (second != null && ConsumerProblem.URGENCY.compare(second, first) < 0)
        ? second
        : first;
  }

  void stopped(@Nullable Throwable failure) {
    failing = List.of();
    last =
        new Snapshot(
            ConsumerStatus.State.STOPPED,
            List.of(),
            failure == null ? null : ConsumerProblem.of(failure.toString()),
            null);
  }

  /** Whether the status needs no periodic update. */
  boolean isQuiescent() {
    return last.problem == null && countChangeWait.isQuiescent(ownsSlices());
  }

  boolean ownsSlices() {
    return !last.slices.isEmpty();
  }
}
