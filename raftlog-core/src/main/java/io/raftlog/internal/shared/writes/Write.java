package io.raftlog.internal.shared.writes;

import io.raftlog.BackpressureException;
import io.raftlog.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call with which the application appends records, such as a {@code send} or a command. It
 * knows the call's outcome, which the caller's future cannot tell, because the caller may complete
 * or cancel that future. Thread-safe.
 *
 * <p>The constructor adds the write to the {@link WriteOwner} of the calling thread, if any. The
 * write then passes through its {@link Phase}s, and each step asserts the phase that it leaves.
 *
 * <p>Most calls need only {@link Writes#start}, which takes these steps.
 *
 * @param <T> the type of the call's result
 */
public final class Write<T extends @Nullable Object> {
  /** The writes that were rejected during the current thread's {@link #tryAccept}. */
  private static final ThreadLocal<@Nullable List<Write<?>>> REJECTED = new ThreadLocal<>();

  /** How far a write has come. It only moves forward, and may skip phases. */
  private enum Phase {
    /** The call has not been accepted yet. */
    NEW,

    /**
     * The write counts in its {@link WriteAccount}. The class that knows the size of its records
     * {@linkplain #tryCharge charges} it, and then sends it or lets it wait.
     */
    PENDING,

    /** The log has confirmed the write, but its callback has not run yet. */
    STORED,

    /** The write has its outcome, and counts nowhere. Its future completes next. */
    DECIDED
  }

  private final WriteAccount account;
  private final CheckedFuture<T> future;

  /** The write's place in the handler call to which it belongs, or null. */
  private final HandlerScope.@Nullable Entry entry;

  /** The position among the account's writes, from 1 on. The account's lock guards these fields. */
  long number;

  @Nullable Write<?> older;
  @Nullable Write<?> newer;
  WriteAccount.Counted counted = WriteAccount.Counted.NO;

  /** Set by the caller's thread, before any other thread can decide the write. */
  private CallBudget.@Nullable Charge charge;

  private volatile boolean isChecked;
  private volatile @Nullable Throwable failure;

  private volatile Phase phase = Phase.NEW;

  /** The future that decides this write, if {@link #follow} was called. */
  private volatile @Nullable CompletableFuture<?> source;

  /** Completes when the write is decided; null unless a flush waits for this write. */
  private volatile @Nullable CompletableFuture<Boolean> decided;

  /** What a close waits for; null unless it waits for this write. */
  private volatile @Nullable CompletableFuture<Boolean> awaited;

  /** Begins a write. In a handler, this waits for the earlier writes that it must follow. */
  public Write(WriteAccount account, String logId, WriteOrder order) {
    this.account = account;
    WriteOwner owner = HandlerScope.owner();
    this.entry = owner == null ? null : owner.add(logId, order);
    this.future =
        entry == null
            ? new CheckedFuture<>(this::check, this)
            : new HandlerFuture<>(this::check, entry, this, null);
  }

  /**
   * Makes one attempt of a call that is retried for as long as it is rejected for lack of capacity.
   * No flush, close or consumer ever sees such a rejection.
   *
   * @return the call's future, or null if the call was rejected
   */
  public static <T extends @Nullable Object> @Nullable CompletableFuture<T> tryAccept(
      Supplier<CompletableFuture<T>> call) {
    List<Write<?>> outer = REJECTED.get();
    List<Write<?>> rejected = new ArrayList<>();
    REJECTED.set(rejected);
    try {
      CompletableFuture<T> called = call.get();
      Throwable thrown = CheckedFuture.failureOf(called);
      if (thrown == null || !(Failure.of(thrown).cause() instanceof BackpressureException)) {
        return called;
      }
      if (called instanceof CheckedFuture<?> checked) {
        checked.onRetried(thrown);
      }
      return null;
    } finally {
      REJECTED.set(outer);
      rejected.forEach(write -> write.account.countRejection(write));
    }
  }

  /**
   * Removes the write of a future from its account, because that write is part of another write.
   * Only the other write's account then decides for how long a close waits.
   */
  public static <T> CompletableFuture<T> asPart(CompletableFuture<T> future) {
    if (future instanceof CheckedFuture<T> checked && checked.write != null) {
      checked.write.check();
      checked.write.account.remove(checked.write);
    }
    return future;
  }

  /** Identifies the handler's writes to which this write belongs; null outside a handler. */
  public @Nullable Object sequence() {
    return entry == null ? null : entry.sequence();
  }

  /** Completes when the {@link #obstacle} of later writes accounts for this write's outcome. */
  public CompletableFuture<?> settled() {
    return entry == null ? CompletableFuture.completedFuture(true) : entry.settled();
  }

  /** Returns the future for the application. */
  public CompletableFuture<T> future() {
    return future;
  }

  /**
   * Returns why this write must not be sent, or null. After a handler's write has failed, its
   * record is redelivered, so a later write with the same order would be stored too early.
   */
  public @Nullable RuntimeException obstacle() {
    Throwable earlier = entry == null ? null : entry.earlierFailure();
    if (earlier == null) {
      return null;
    }
    return earlier instanceof BackpressureException full && REJECTED.get() == null
        ? full
        : new IllegalStateException(
            "nothing was appended, because the handler's earlier write has failed, and this write must not overtake it",
            earlier);
  }

  /** Counts the write as pending. Returns why it must be rejected all the same, or null. */
  public @Nullable RuntimeException accept() {
    require(phase == Phase.NEW, "accepted");
    phase = Phase.PENDING;
    // Look for a close only afterwards, so that either this call or the close sees the other.
    account.maybeAdd(this);
    RuntimeException closure = account.rejection();
    return closure == null ? obstacle() : closure;
  }

  private void require(boolean isAllowed, String step) {
    if (!isAllowed) {
      throw new IllegalStateException("a write cannot be %s in phase %s".formatted(step, phase));
    }
  }

  /**
   * Charges the write until its outcome, unless an earlier attempt of its call has done so. The
   * arguments are those of {@link CallBudget.OfLog#tryCharge}.
   *
   * @return why the write must be rejected, or null
   */
  public @Nullable BackpressureException tryCharge(CallBudget.OfLog budget, long bytes, long held) {
    require(phase == Phase.PENDING, "charged");
    if (charge == null) {
      charge = budget.tryCharge(bytes, held);
    }
    return charge == null ? budget.rejection() : null;
  }

  /** Fails a write that was not sent. */
  public void reject(Throwable cause) {
    require(phase == Phase.NEW || phase == Phase.PENDING, "rejected");
    failure = cause;
    List<Write<?>> deferred = REJECTED.get();
    if (deferred == null) {
      account.countRejection(this);
    } else {
      deferred.add(this);
    }
    decide(cause);
    future.completeExceptionally(cause);
  }

  /** Like {@link #reject}, for a failure that the caller receives as an exception. */
  public RuntimeException rejectByThrowing(RuntimeException cause) {
    check();
    reject(cause);
    future.onThrown(cause);
    return cause;
  }

  /** Forgets a write whose call has thrown before it appended anything. */
  public void discard() {
    require(phase != Phase.DECIDED, "discarded");
    decide(null);
    if (entry != null) {
      entry.discard();
    }
  }

  /** Announces {@link #succeed} while its callback may still be queued. Does not block. */
  public void markStored() {
    // No assertion, which would stop the event loop if a call was discarded for lack of memory.
    if (phase == Phase.PENDING) {
      phase = Phase.STORED;
    }
    signal(awaited);
  }

  private boolean isAccepted() {
    Phase now = phase;
    return now == Phase.PENDING || now == Phase.STORED;
  }

  private static void signal(@Nullable CompletableFuture<Boolean> waiter) {
    if (waiter != null) {
      waiter.complete(true);
    }
  }

  public void succeed(T result) {
    require(isAccepted(), "completed");
    decide(null);
    future.complete(result);
  }

  /**
   * Decides that the write has failed, so that later writes see their {@link #obstacle}. Runs no
   * callback of the application, so the caller may hold a lock, and call {@link #completeAsFailed}
   * later.
   */
  public void markFailed(Throwable cause) {
    require(isAccepted(), "failed");
    failure = cause;
    account.recount(this);
    decide(cause);
  }

  public void fail(Throwable cause) {
    markFailed(cause);
    completeAsFailed(cause);
  }

  /** Fails only the future. A write that is still pending stays so, as after a caller's timeout. */
  public void completeAsFailed(Throwable cause) {
    future.completeExceptionally(cause);
  }

  private void decide(@Nullable Throwable cause) {
    CallBudget.Charge held = charge;
    charge = null;
    if (held != null) {
      held.release();
    }
    account.remove(this);
    phase = Phase.DECIDED;
    // Release the source only now. Until then, it may be the only sign of the success.
    source = null;
    signal(awaited);
    signal(decided);
    if (entry != null) {
      entry.decided(cause);
    }
  }

  /** Lets an accepted write succeed or fail together with a future. */
  void follow(CompletableFuture<T> sent) {
    require(phase == Phase.PENDING, "sent");
    source = sent;
    var unused =
        sent.whenComplete(
            (result, thrown) -> {
              if (thrown == null) {
                succeed(result);
              } else {
                fail(Failure.of(thrown).cause());
              }
            });
  }

  /** Records that the application learns of the outcome, so that no close needs to report it. */
  public void check() {
    isChecked = true;
    if (failure != null) {
      account.recount(this);
    }
  }

  /** A handler's write needs no check, because its failure redelivers the record. */
  boolean isChecked() {
    return isChecked || entry != null;
  }

  /** Returns the write's failure; null unless the write has failed. */
  public @Nullable Throwable failure() {
    return failure;
  }

  boolean isUndecided() {
    CompletableFuture<?> sent = source; // Read it first, because a decision releases it.
    return phase == Phase.PENDING && !StoredFuture.isStored(sent);
  }

  /** Completes when the write is no longer undecided. Called under the account's lock. */
  CompletableFuture<?> decision() {
    CompletableFuture<Boolean> waiter =
        Objects.requireNonNullElseGet(awaited, CompletableFuture::new);
    awaited = waiter;
    if (phase != Phase.PENDING) {
      waiter.complete(true);
    }
    return waiter;
  }

  /** Whether the write has an outcome, and its future is complete. */
  public boolean isReported() {
    return phase == Phase.DECIDED && future.isDone();
  }

  /** Completes when {@link #isReported}, with the write's failure or null. Call it only once. */
  public CompletableFuture<@Nullable Throwable> reported() {
    CompletableFuture<Boolean> waiter = new CompletableFuture<>();
    decided = waiter;
    if (phase == Phase.DECIDED) {
      waiter.complete(true);
    }
    CompletableFuture<@Nullable Throwable> reported = new CompletableFuture<>();
    var unused =
        waiter.thenRun(() -> CheckedFuture.observe(future, thrown -> reported.complete(failure)));
    return reported;
  }
}
