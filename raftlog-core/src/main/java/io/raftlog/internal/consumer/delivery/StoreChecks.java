package io.raftlog.internal.consumer.delivery;

import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Futures;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back a consumer's slices until its {@link ExternalStore}, such as a database, has been
 * checked. The check verifies that the consumer uses the right store, and that the store has lost
 * no commits. The store id is the UUID that identifies the store. Used only by the serial tasks of
 * its {@code GroupConsumer}.
 *
 * <ol>
 *   <li>After a claim, and then periodically, call the store's check on a handler thread.
 *   <li>If the group has no store id yet, append the id that the check has returned to the log.
 *   <li>If the group now has that id, unblock the slices that the consumer owned when step 1 began.
 * </ol>
 *
 * <p>The id is appended only after the check, so a store that lacks confirmed records cannot become
 * the group's store.
 *
 * <p>The check repeats every {@link Timings#STORE_CHECK_NANOS}, and the first store id that reaches
 * the log wins. A slice's <i>confirmed offset</i> is the end of the last batch for which the
 * handler returned. A commit carries it only if it has moved, and such a commit is not packed.
 * Confirmed offsets and the store id change as follows:
 *
 * <ul>
 *   <li>A consumer with a store creates the group: the confirmed offset is 0, in the claim that
 *       creates the group. The first owner then divides the group into slices. The id is stored
 *       after the first check.
 *   <li>A consumer with a store joins a group that was created without a store: each slice gets its
 *       confirmed offset with its first batch, and the checks for groups without confirmed offsets
 *       cover the time before. The id is stored after the first check.
 *   <li>A dead letter, a skip, an idle slice, or a consumer without a store changes neither.
 *   <li>A seek, including a seek through {@code Database.moveTo}, lowers the confirmed offsets to
 *       at most its target. It removes the id, so that the group can move to another database.
 *   <li>After a change of the slice count, new slices start at 0, and the id stays. {@code
 *       GroupMarks} keeps the old slices' confirmed offsets, until a later change finds that a
 *       newer slice has passed them.
 *   <li>A backup keeps the id, and the confirmed offsets that belong to its committed offsets.
 * </ul>
 *
 * <p>Copies of a database have the same id, so they count as one store. Lost records are not
 * applied again automatically, because emptied tables look the same as lost commits, and a replayed
 * dead letter would be applied twice.
 */
public final class StoreChecks {
  private static final Logger LOG = LoggerFactory.getLogger(StoreChecks.class);

  private record Expected(Optional<UUID> storeId, Map<Integer, List<Long>> confirmed, int slices)
      implements ExternalStore.Expected {}

  private final ConsumeCall call;
  private final SliceOwner owner;
  private final Fitness fitness;
  private final RateLimit warnings = RateLimit.forWarnings();

  /** The check in flight. Its value is false if it must be repeated because of a race. */
  private @Nullable CompletableFuture<Boolean> running;

  /** The slices that were held when the last check began. */
  private Set<Slice> attempted = Set.of();

  private Set<Slice> passed = Set.of();
  private volatile long nextNanos;

  /** Why the last check failed. */
  private @Nullable Throwable failure;

  /** Since when a slice has been waiting for a check to pass. */
  private OptionalLong waitingSinceNanos = OptionalLong.empty();

  StoreChecks(ConsumeCall call, SliceOwner owner, Fitness fitness) {
    this.call = call;
    this.owner = owner;
    this.fitness = fitness;
    this.nextNanos = call.nowNanos();
  }

  /** Whether the handler may get a slice's records. */
  boolean permits(Slice slice) {
    return passed.contains(slice) || !needsCheck(slice);
  }

  /** Whether a slice is waiting because of the {@link #problem}. */
  boolean blocks(Slice slice) {
    return !permits(slice) && problem() != null;
  }

  private boolean needsCheck(Slice slice) {
    return call.store().isPresent() && slice.claim.isHeld() && !slice.isRetired();
  }

  /** Whether {@link #advance} has nothing to do unless a slice is claimed. */
  public boolean isQuiescent(long nowNanos) {
    return waitingSinceNanos.isEmpty() && !isDue(nowNanos);
  }

  /** Whether the consumer has a store, and its periodic check is due. Any thread may call this. */
  public boolean isDue(long nowNanos) {
    return call.store().isPresent() && nowNanos - nextNanos >= 0;
  }

  /** Applies the result of a finished check, and starts the next check if it is due. */
  void advance(Collection<Slice> slices, long now) {
    ExternalStore store = call.store().orElse(null);
    if (store == null) {
      return;
    }
    if (running != null && running.isDone()) {
      finish(running, now);
      running = null;
    }
    List<Slice> held = slices.stream().filter(this::needsCheck).toList();
    waitingSinceNanos =
        passed.containsAll(held)
            ? OptionalLong.empty()
            : OptionalLong.of(waitingSinceNanos.orElse(now));
    if (isSlow(now) && !(failure instanceof RetryLaterException)) {
      fitness.stalled("its database could not be checked for 10 s", true);
    }
    if (running == null && (now - nextNanos >= 0 || !attempted.containsAll(held))) {
      attempted = Set.copyOf(held);
      nextNanos = now + Timings.STORE_CHECK_NANOS;
      if (held.isEmpty()) {
        failure = null;
      } else {
        running = start(store, held);
        var unused = running.whenComplete((isPassed, thrown) -> owner.wakeUp());
      }
    }
  }

  private CompletableFuture<Boolean> start(ExternalStore store, List<Slice> held) {
    // Prefer a slice that is waiting for the check. A running slice may claim itself again to store
    // an attempt marker, and that would fence the append of the store id.
    Slice slice =
        held.stream().filter(each -> !passed.contains(each)).findAny().orElse(held.get(0));
    Subscribed known = call.log().positions().get(slice.claim.id);
    if (known == null) {
      return CompletableFuture.completedFuture(false);
    }
    Expected expected =
        new Expected(
            Optional.ofNullable(known.storeId()),
            ConfirmedOffsets.read(call, slice.count),
            slice.count);
    CompletableFuture<UUID> storeId = new CompletableFuture<>();
    call.ports().threads().execute(() -> check(store, expected, storeId));
    return storeId.thenCompose(id -> bind(slice, known, id));
  }

  /**
   * Calls the external store's check, and completes {@code result} with the store's id. Runs on a
   * handler thread.
   */
  private void check(ExternalStore store, Expected expected, CompletableFuture<UUID> result) {
    try {
      result.complete(Objects.requireNonNull(store.check(expected), "the check returned null"));
    } catch (Throwable e) {
      result.completeExceptionally(e);
    } finally {
      call.ports().threads().clearInterrupt();
    }
  }

  /**
   * Records in the log that the group belongs to the store with this id, unless the group already
   * had a store id before the check. The future's value is whether the check has passed. Throws if
   * the group belongs to another store. Any thread may call this.
   */
  private CompletableFuture<Boolean> bind(Slice slice, Subscribed before, UUID storeId) {
    if (storeId.equals(before.storeId())) {
      return CompletableFuture.completedFuture(true);
    }
    if (before.storeId() != null) {
      throw new RetryLaterException(
          "the group belongs to the database with id %s, but this instance uses %s; correct its configuration, or seek the group to move it to another database"
              .formatted(before.storeId(), storeId),
          Duration.ofNanos(Timings.STORE_CHECK_NANOS));
    }
    SubscriptionId id = slice.claim.id;
    return call.log()
        .append(new ControlRun.StoreBinding(id, before.generation(), storeId))
        .handle(
            (outcome, thrown) -> {
              Subscribed after = call.log().positions().get(id);
              return after != null && storeId.equals(after.storeId());
            });
  }

  private void finish(CompletableFuture<Boolean> check, long now) {
    Throwable thrown = Futures.failureOf(check);
    RetryLaterException later = thrown == null ? null : Delivery.findRetryLater(thrown);
    long waitNanos;
    if (thrown == null) {
      failure = null;
      passed = ModuleWaits.join(check) ? attempted : passed;
      waitNanos = ModuleWaits.join(check) ? Timings.STORE_CHECK_NANOS : Timings.RETRY_PAUSE_NANOS;
    } else if (later != null) {
      failure = later;
      passed = Set.of();
      waitNanos =
          Math.min(TimeUnit.NANOSECONDS.convert(later.delay()), Timings.MAX_RETRY_LATER_NANOS);
      if (later instanceof UnfitInstanceException) {
        fitness.stalled(String.valueOf(later.getMessage()), true);
      }
    } else {
      boolean isPeriodic = passed.containsAll(attempted);
      failure = isPeriodic ? null : Futures.cause(thrown);
      waitNanos = isPeriodic ? Timings.STORE_CHECK_NANOS : Timings.WRITE_NANOS;
      warn("cannot check its database", thrown);
    }
    nextNanos = now + Math.max(Timings.TICK_NANOS, waitNanos);
  }

  private void warn(String what, Throwable thrown) {
    if (warnings.isDue(call.nowNanos())) {
      LOG.warn("{} {}", call.label(), Printable.of(what), Futures.cause(thrown));
    }
  }

  private boolean isSlow(long now) {
    return now - waitingSinceNanos.orElse(now) >= Timings.SLOW_NANOS;
  }

  /**
   * Returns why slices are waiting for a check. Returns null if no slice is waiting, or if the wait
   * is under {@link Timings#SLOW_NANOS} and the last check did not fail.
   */
  public @Nullable ConsumerProblem problem() {
    if (waitingSinceNanos.isEmpty()) {
      return null;
    }
    if (failure instanceof RetryLaterException later) {
      return ConsumerProblem.reported(later);
    }
    if (failure != null) {
      // The exception's message may contain confidential data, so it appears only in the
      // application log.
      return ConsumerProblem.of(
          "cannot check its database: %s; see this instance's log"
              .formatted(failure.getClass().getName()));
    }
    return isSlow(call.nowNanos())
        ? ConsumerProblem.of("its database could not be checked for 10 s; a thread dump shows why")
        : null;
  }
}
