package io.raftlog.internal.consumer;

import io.raftlog.AccessRefusedException;
import io.raftlog.LogStatus;
import io.raftlog.NoLeaderException;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLogException;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.delivery.Slice;
import io.raftlog.internal.shared.SuggestedCommand;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Futures;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a consumer creates its group, changes the slice count or claims slices, and handles
 * failures of these writes. A <i>claim</i> is the log operation that makes the consumer a slice's
 * owner. Used only by the serial tasks of its {@link GroupConsumer}.
 */
final class GroupClaims {
  /** Completes when the group's subscription is durable. */
  final CompletableFuture<Void> subscribed = new CompletableFuture<>();

  final SliceCountChange countChange;

  private final ConsumeCall call;
  private final Lifecycle lifecycle;
  private final AppendGate gate;
  private final Executor serial;
  private final Consumer<Throwable> onFatal;
  private final GroupCreation creation;

  /** The last attempt to create the subscription or to change its slice count. */
  private CompletableFuture<?> creating = CompletableFuture.completedFuture(null);

  private long nextTryNanos;

  /** Why no slice can be claimed, if that is known. */
  private @Nullable ConsumerProblem problem;

  /**
   * Creates the instance for one consumer.
   *
   * @param gate holds the instance's appends until the subscription exists
   * @param onFatal ends the consumer with a failure that no retry can fix
   */
  GroupClaims(
      ConsumeCall call,
      Lifecycle lifecycle,
      AppendGate gate,
      Executor serial,
      Consumer<Throwable> onFatal) {
    this.call = call;
    this.lifecycle = lifecycle;
    this.gate = gate;
    this.serial = serial;
    this.onFatal = onFatal;
    this.creation = new GroupCreation(call);
    this.countChange = new SliceCountChange(call, serial, onFatal);
    this.nextTryNanos = call.nowNanos();
  }

  /**
   * Makes later appends of this instance wait until the subscription exists, so that the new group
   * cannot miss them. Any thread may call this.
   */
  void holdAppends() {
    gate.holdUntil(subscribed);
  }

  boolean isCreating() {
    return !creating.isDone();
  }

  /** Whether no creation is in flight, and the backoff after the last failure has ended. */
  boolean isDue() {
    return !isCreating() && call.nowNanos() - nextTryNanos >= 0;
  }

  void pause(long nanos) {
    nextTryNanos = call.nowNanos() + nanos;
  }

  /** Whether the group has existed, and is now missing in this instance's view of the log. */
  boolean mayBeRemoved() {
    return lifecycle.state() == Lifecycle.State.RUNNING && !creation.exists();
  }

  /** Creates the group unless it exists, or ends the consumer if its group has been removed. */
  void create() {
    boolean awaitsLeader = !call.log().isRemote() && call.log().status().leader().isEmpty();
    creating =
        creation
            .attempt()
            .handleAsync(
                (done, thrown) -> {
                  if (thrown == null) {
                    problem = null;
                    lifecycle.subscribed();
                    subscribed.complete(null);
                  } else if (awaitsLeader && Futures.cause(thrown) instanceof NoLeaderException) {
                    // The status already reports a missing leader. This failure would stay in the
                    // status after the election.
                    countChange.reset();
                    pause(Timings.RETRY_PAUSE_NANOS);
                  } else {
                    creationFailed(Futures.cause(thrown));
                  }
                  return null;
                },
                serial);
  }

  private void creationFailed(Throwable cause) {
    LogStatus log = call.log().status();
    if (cause instanceof SubscriptionFencedException) {
      onFatal.accept(cause);
    } else if (log.isAlive()
        && !log.caughtUp()
        && (cause instanceof AccessRefusedException || !(cause instanceof RaftLogException))) {
      // This is a client whose log does not exist yet, or whose token was rejected. Fail the
      // waiting appends now, because they would fail for the same reason.
      gate.failWaiting(cause);
      pause(Timings.RETRY_PAUSE_NANOS);
      report("cannot subscribe: " + cause.getMessage());
    } else {
      failed(cause);
    }
  }

  /**
   * Claims assigned slices, after first creating the group or changing its slice count if
   * necessary.
   *
   * @param missing the assigned slices that the consumer does not hold, in ascending order
   * @param claim starts the claim of one slice
   */
  void claim(int[] missing, Collection<Slice> held, Consumer<Slice> claim) {
    if (held.stream().anyMatch(slice -> slice.hasOldCount)) {
      return;
    }
    int count = call.options().slices();
    int stored = call.log().positions().slicesOf(call.group()).size();
    if (stored == 0) {
      create();
    } else if (stored == count) {
      countChange.reset();
      claimAll(IntStream.of(missing), count, claim);
    } else if (missing[0] == 0 && held.isEmpty()) {
      creating = countChange.step(() -> claimAll(IntStream.range(0, stored), stored, claim));
    }
  }

  private void claimAll(IntStream indexes, int count, Consumer<Slice> claim) {
    indexes.forEach(index -> claim.accept(new Slice(call, index, count)));
  }

  /**
   * Handles a failure to create the subscription, or a failed write after which a slice is being
   * released. Backs off, and ends the consumer if no retry can succeed.
   */
  void failed(Throwable cause) {
    countChange.reset();
    pause(Timings.RETRY_PAUSE_NANOS);
    if (cause instanceof SubscriptionFencedException || cause instanceof ProducerFencedException) {
      return;
    }
    if (cause instanceof TooManySubscriptionsException
        || (cause instanceof AccessRefusedException && !subscribed.isDone())
        || cause instanceof OffsetOutOfRangeException) {
      onFatal.accept(cause);
    } else if (!lifecycle.isEnding() && call.log().status().isAlive()) {
      report(cause.toString());
    }
  }

  /**
   * Returns whether the dead-letter log exists or is not needed. If the log is missing, reports
   * that as the consumer's problem.
   */
  boolean hasDeadLetterLog() {
    String missing =
        call.options()
            .deadLetters()
            .filter(target -> call.ports().log(target).isEmpty())
            .orElse(null);
    if (missing != null) {
      report(
          "waits for the dead letter log \"%s\"; create it with `%s`. A client also needs the read and append permissions for that log"
              .formatted(missing, SuggestedCommand.of("logs create", missing)));
    }
    return missing == null;
  }

  void report(String text) {
    problem = ConsumerProblem.of(text);
  }

  void clearProblem() {
    problem = null;
  }

  @Nullable ConsumerProblem problem() {
    return problem;
  }
}
