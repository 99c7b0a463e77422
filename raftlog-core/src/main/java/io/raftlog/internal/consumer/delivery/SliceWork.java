package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.consumer.failures.SuspectCalls;
import io.raftlog.internal.consumer.writes.MissingLogs;
import io.raftlog.internal.shared.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a consumer's slices through their {@linkplain Slice.State states}. Used only by the serial
 * tasks of its {@code GroupConsumer}.
 *
 * <p>{@link #advance} checks what has finished, and callbacks only wake the consumer. If a wake-up
 * is lost to an OutOfMemoryError, the consumer's next periodic check does the work instead.
 */
public final class SliceWork {
  private static final Logger LOG = LoggerFactory.getLogger(SliceWork.class);
  private static final Comparator<Slice> BY_TURN =
      Comparator.<Slice>comparingLong(slice -> slice.readyStep).thenComparingLong(Slice::position);

  public final LongAdder handled = new LongAdder();
  public final Retries retries;
  public final CommitSchedule commits;
  public final StoreChecks store;

  private final ConsumeCall call;
  private final SliceOwner owner;
  private final Fitness fitness;
  private final SuspectCalls suspects;
  private final DueTimes dueTimes;
  private final SliceSteps steps;
  private final UnstoredReleases unstoredReleases;
  private final UnsettledDeliveries unsettled = new UnsettledDeliveries();
  private final MissingLogs missingLogs;
  private long step;

  /** Whether the last step has left a slice with records waiting for a thread. */
  private volatile boolean isThreadAwaited;

  public SliceWork(ConsumeCall call, SliceOwner owner, Fitness fitness, SuspectCalls suspects) {
    this.call = call;
    this.owner = owner;
    this.fitness = fitness;
    this.suspects = suspects;
    this.missingLogs = new MissingLogs(call);
    this.dueTimes = new DueTimes(call);
    this.steps = new SliceSteps(call, owner);
    this.unstoredReleases = new UnstoredReleases(call);
    this.retries = new Retries(call, steps, fitness);
    this.commits = new CommitSchedule(call, owner::wakeUp);
    this.store = new StoreChecks(call, owner, fitness);
  }

  public void claim(Slice slice) {
    slice.longWait.reset();
    unstoredReleases.beforeClaim(slice);
    steps.claim(
        slice,
        marker -> {
          commits.claimed();
          owner.claimed();
          retries.inherit(slice, unstoredReleases.correct(slice, marker));
        });
  }

  /**
   * Starts the deliveries and commits that are due. Slices get a thread in the order in which they
   * became ready.
   *
   * @return how many more handler calls could run
   */
  public int advance(Collection<Slice> slices) {
    long now = call.nowNanos();
    step++;
    dueTimes.sample();
    unstoredReleases.storeCorrections();
    List<Slice> ready = new ArrayList<>();
    int freeThreads = call.options().threads();
    boolean mayCommit = commits.isDue(slices, now);
    boolean hasCommitted = false;
    for (Slice slice : slices) {
      finishState(slice, now);
      if (slice.isIdle() && !slice.isRetired()) {
        slice.skipToNextRecord();
        slice.turns.steer(now);
        Throwable readFailure = slice.readFailure();
        if (slice.hasRecords()) {
          slice.readyStep = Math.min(slice.readyStep, step);
          ready.add(slice);
        } else if (readFailure != null) {
          retries.readFailed(slice, readFailure);
        }
      }
      freeThreads -= occupiesThread(slice) ? 1 : 0;
      hasCommitted |=
          (slice.isRetired() || (slice.isCommitDue() && mayCommit)) && steps.tryCommit(slice);
    }
    if (hasCommitted && mayCommit) {
      commits.committed(slices, now);
    }
    store.advance(slices, now);
    ready.sort(BY_TURN);
    boolean isAnyLeft = false;
    for (Slice slice : ready) {
      if (freeThreads <= 0) {
        isAnyLeft = true;
      } else if (!fitness.abandoned.isFull() && tryStart(slice, now)) {
        freeThreads--;
      }
    }
    isThreadAwaited = isAnyLeft;
    return freeThreads;
  }

  private static boolean occupiesThread(Slice slice) {
    return slice.state() instanceof Slice.Delivering state
        ? !state.delivery().hasReturned()
        : slice.isWriting(Slice.Write.MARKER);
  }

  private void finishState(Slice slice, long now) {
    Slice.Writing commit = slice.claim.commitInFlight;
    if (commit != null && hasEnded(slice, commit, now)) {
      slice.claim.commitInFlight = null;
      commit.then().getNow(slice.claim::close).run();
    }
    if (slice.state() instanceof Slice.Writing writing && hasEnded(slice, writing, now)) {
      slice.enter(Slice.IDLE);
      writing.then().getNow(slice.claim::close).run();
    }
    if (slice.state() instanceof Slice.Delivering delivering) {
      watch(slice, delivering.delivery(), now);
    }
    if (slice.isIdle() || slice.state() instanceof Slice.Waiting) {
      retries.endWaitIfResumed(slice);
    }
    if (slice.state() instanceof Slice.Waiting waiting) {
      if (slice.isRetired() || now - waiting.untilNanos() >= 0) {
        slice.enter(Slice.IDLE);
        if (!slice.isRetired()) {
          waiting.then().run();
        }
      } else if (!waiting.isDelay() && waiting.untilNanos() - now > Timings.STORED_WAIT_NANOS) {
        maybeStore(slice, waiting);
      }
    }
  }

  /**
   * Stores the due time of a long wait in an attempt marker as soon as the wait begins. Storing it
   * only at the slice's release would lose it if this process crashes or all members stop.
   */
  private void maybeStore(Slice slice, Slice.Waiting waiting) {
    AttemptMarker marker = slice.attempts.marker(slice.position());
    if (marker.isWait()
        && !slice.claim.hasStoredMarker(slice.position(), marker)
        && steps.mayWrite(slice)) {
      steps.storeMarker(slice, marker, () -> slice.enter(waiting));
    }
  }

  private static boolean hasEnded(Slice slice, Slice.Writing write, long now) {
    return write.then().isDone()
        || (slice.isRetired() && now - write.sinceNanos() >= Timings.LAST_WRITE_NANOS);
  }

  /** Starts to work on a slice's next record. Returns whether that takes a handler thread. */
  private boolean tryStart(Slice slice, long now) {
    LogRecord first = slice.firstRecord();
    slice.awaitedWrites = unsettled.find(slice, first.offset());
    if (slice.awaitedWrites != null) {
      steps.waitFor(slice, Timings.RETRY_PAUSE_NANOS);
      return false;
    }
    if (!store.permits(slice)) {
      if (store.blocks(slice)) {
        // Put the slice into a waiting state, in which its buffered records can be dropped if
        // memory is scarce.
        steps.waitFor(slice, Timings.RETRY_PAUSE_NANOS);
      }
      return false;
    }
    if (retries.tryDeadLetter(slice, first)) {
      return false;
    }
    List<LogRecord> records = slice.nextRecords();
    int due = dueTimes.countDue(records);
    if (due == 0) {
      steps.waitForDelay(slice, slice.turns.yieldForDelay(dueTimes.nanosUntilDue(first), now));
      return false;
    }
    if (retries.tryWithhold(slice, first, now)) {
      return false;
    }
    if (!suspects.tryBegin(slice, slice.attempts.hasCrashed(first.offset()), now)) {
      return false;
    }
    int count =
        slice.attempts.isExamining(first.offset())
            ? Math.min(due, slice.attempts.suspectsPerCall(first.offset()))
            : due;
    if (!slice.attempts.isSuspect(first.offset())) {
      deliver(slice, records.subList(0, count));
      return true;
    }
    steps.storeMarker(
        slice,
        slice.attempts.markerForDelivery(first.offset(), count),
        () -> {
          slice.attempts.markerStored(call.nowNanos() - now);
          deliver(slice, records.subList(0, count));
        });
    return true;
  }

  private void deliver(Slice slice, List<LogRecord> records) {
    slice.longWait.reset();
    slice.readyStep = Long.MAX_VALUE;
    missingLogs.forgetCreated();
    Delivery delivery = new Delivery(call, slice, records, missingLogs, owner::wakeUp);
    LongPredicate isTurnOver = slice.turns.endOfDelivery(call.nowNanos());
    slice.enter(new Slice.Delivering(delivery));
    call.ports()
        .threads()
        .execute(
            () -> {
              long startNanos = call.nowNanos();
              delivery.run(
                  owner::mayHandle,
                  isTurnOver.or(suspects::mustYield).or(now -> mustShareThread(now - startNanos)),
                  count -> handled(slice, count, count < records.size()));
              owner.wakeUp();
            });
  }

  /** Whether a delivery must pass its thread on to a slice, a group or a subscriber that waits. */
  private boolean mustShareThread(long heldNanos) {
    return heldNanos >= Timings.TICK_NANOS
        && (isThreadAwaited || call.ports().threads().hasWaitingTasks());
  }

  /**
   * Counts handled records, on any thread. Wakes the consumer only if the delivery continues,
   * because its end wakes the consumer anyway.
   */
  private void handled(Slice slice, int records, boolean mayContinue) {
    handled.add(records);
    if (!slice.isCommitDue()) {
      slice.requestCommit();
      if (mayContinue) {
        owner.wakeUp();
      }
    }
  }

  private void watch(Slice slice, Delivery delivery, long now) {
    if (slice.isRetired()) {
      delivery.maybeRelease(now, owner.isCloseOverdue());
    }
    // Look before settling, so that no call can settle after this step has ended the delivery.
    boolean isDone = delivery.isDone() || (slice.isRetired() && !delivery.hasThread());
    Delivery.Running running = delivery.running();
    boolean waitsForWrites = delivery.writes.isWaitingForLog();
    int settled = delivery.settle();
    if (settled > 0) {
      handled(slice, settled, false);
    }
    if (isDone) {
      delivered(slice, delivery, () -> {});
    } else if (running != null) {
      watch(slice, delivery, running, waitsForWrites, now);
    } else if (!waitsForWrites) {
      watchCallbacks(slice, delivery, now);
    }
  }

  /**
   * Applies the handler's timeout to a call that has returned, and waits only for its callbacks.
   */
  private void watchCallbacks(Slice slice, Delivery delivery, long now) {
    Delivery.Running oldest = delivery.oldestUnsettled(now);
    if (oldest != null && isTimedOut(delivery, oldest, now)) {
      timedOut(slice, delivery, oldest);
    }
  }

  private boolean isTimedOut(Delivery delivery, Delivery.Running running, long now) {
    long nanos = delivery.ownNanos(running, now);
    return call.options().handlerTimeout().filter(limit -> nanos >= limit.toNanos()).isPresent();
  }

  private void timedOut(Slice slice, Delivery delivery, Delivery.Running running) {
    delivery.hasTimedOut = true;
    delivered(slice, delivery, () -> retries.timedOut(slice, running.batch()));
  }

  private void watch(
      Slice slice, Delivery delivery, Delivery.Running running, boolean waitsForWrites, long now) {
    boolean isTimedOut = !waitsForWrites && isTimedOut(delivery, running, now);
    // Stop waiting for the handler when the close is overdue, or when the call hangs and the slice
    // is fenced. Otherwise a skip, a seek or a close could not free a slice whose handler never
    // returns.
    boolean isUnwanted =
        slice.isRetired()
            && (owner.isCloseOverdue()
                || (now - running.sinceNanos() >= Timings.HUNG_NANOS && slice.isFenced()));
    if (isTimedOut && delivery.tryAbandon(running, true)) {
      fitness.abandoned.add(delivery, running);
      timedOut(slice, delivery, running);
    } else if (isUnwanted && delivery.tryAbandon(running, false)) {
      LOG.warn(
          "{} offset={} releases a slice although its handler has not returned",
          call.label(),
          slice.position());
      delivered(slice, delivery, () -> {});
    }
  }

  /**
   * Ends a delivery. If its first record was suspected of causing a crash, the outcome is stored in
   * an attempt marker before the slice's next record is delivered.
   *
   * @param countAbandonedCall runs unless a call before the abandoned call has failed
   */
  private void delivered(Slice slice, Delivery delivery, Runnable countAbandonedCall) {
    Delivery.Failed failed = delivery.end();
    if (failed != null && failed.wasReleasing()) {
      slice.retire(Slice.RetireReason.LOST);
    }
    unsettled.maybeAdd(slice, delivery);
    long first = slice.firstRecord().offset();
    boolean hasAdvanced = slice.position() > first;
    boolean wasSuspect = slice.attempts.isSuspect(first);
    slice.wasLostDuringCall = slice.isRetired() && delivery.hasCalledHandler();
    slice.enter(Slice.IDLE);
    int records = slice.dropHandled();
    if (hasAdvanced) {
      fitness.succeeded();
      slice.attempts.succeeded(first, records, call.nowNanos() - delivery.queuedNanos);
    }
    if (failed == null) {
      countAbandonedCall.run();
    } else {
      retries.onHandlerFailure(slice, failed);
    }
    // If the record has no attempts left, start the dead-letter write now, even if the slice is
    // being released. Otherwise each new owner would make one more attempt.
    boolean isDeadLetter = slice.hasRecords() && retries.tryDeadLetter(slice, slice.firstRecord());
    if (isDeadLetter || !wasSuspect) {
      suspects.end(slice);
    } else if (!slice.isRetired()) {
      Slice.State next = slice.state();
      steps.storeMarker(
          slice,
          hasAdvanced ? AttemptMarker.NONE : slice.attempts.marker(slice.position()),
          () -> {
            suspects.end(slice);
            slice.enter(next);
          });
    }
  }

  /**
   * Releases a slice that the consumer is giving up, once its offset and attempts are stored in the
   * log. Returns whether the slice was released.
   */
  public boolean tryRelease(Slice slice) {
    if (!slice.isRetired() || !slice.isIdle() || slice.claim.commitInFlight != null) {
      return false;
    }
    AttemptMarker marker = slice.attempts.marker(slice.position());
    if (steps.mayWrite(slice) && !slice.claim.hasStoredMarker(slice.position(), marker)) {
      steps.storeMarker(slice, marker, () -> {});
      return false;
    }
    if (slice.claim.isHeld() && !steps.mayWrite(slice)) {
      unstoredReleases.remember(slice, marker);
    }
    LOG.debug(
        "{} releases slice {}: {}", call.label(), slice.index, Printable.of(slice.retireReason()));
    slice.restartAt(slice.position());
    slice.claim.close();
    suspects.end(slice);
    return true;
  }
}
