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
 * <ol>
 *   <li>The constructor adds the write to the {@link HandlerScope} of the calling thread, if any.
 *   <li>From {@link #accept} on, the write counts in its {@link WriteAccount}.
 *   <li>If it cannot be sent, it is {@linkplain #reject rejected}, or {@linkplain #discard
 *       discarded} because the call has thrown.
 *   <li>Otherwise it later {@linkplain #succeed succeeds} or {@linkplain #fail fails}.
 * </ol>
 *
 * <p>Most calls need only {@link Writes#start}, which takes these steps.
 *
 * @param <T> the type of the call's result
 */
public final class Write<T extends @Nullable Object> {
  /** The writes that were rejected during the current thread's {@link #tryAccept}. */
  private static final ThreadLocal<@Nullable List<Write<?>>> REJECTED = new ThreadLocal<>();

  private final WriteAccount account;
  private final CheckedFuture<T> future;

  /** The write's place in the handler call to which it belongs, or null. */
  private final HandlerScope.@Nullable Entry entry;

  /** Completes just before {@link #future}, with the failure or null. */
  private final CompletableFuture<@Nullable Throwable> decided = new CompletableFuture<>();

  /** The position among the account's writes, from 1 on. The account's lock guards these fields. */
  long number;

  @Nullable Write<?> older;
  @Nullable Write<?> newer;
  WriteAccount.Counted counted = WriteAccount.Counted.NO;

  private volatile boolean isChecked;
  private volatile @Nullable Throwable failure;

  /** Whether the log has confirmed the write, even if its callback has not run yet. */
  private volatile boolean isStored;

  /** The future that decides this write, if {@link #follow} was called. */
  private volatile @Nullable CompletableFuture<?> source;

  /** What a close waits for; null unless it waits for this write. */
  private volatile @Nullable CompletableFuture<Boolean> awaited;

  /** Begins a write. In a handler, this waits for the earlier writes that it must follow. */
  public Write(WriteAccount account, String logId, WriteOrder order) {
    this.account = account;
    HandlerScope scope = HandlerScope.current();
    this.entry = scope == null ? null : scope.add(logId, order);
    this.future = new CheckedFuture<>(this::check, entry, this);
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
        checked.onThrown(thrown);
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
    return entry == null ? null : entry.scope();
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

  /**
   * Counts the write as pending. The caller must then look at {@link WriteAccount#rejection}, and
   * reject the write if a close has begun.
   */
  public void accept() {
    account.maybeAdd(this);
  }

  /** Fails a write that was not sent. */
  public void reject(Throwable cause) {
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
    decide(null);
  }

  /** Announces {@link #succeed} while its callback may still be queued. Does not block. */
  public void markStored() {
    isStored = true;
    CompletableFuture<Boolean> waiter = awaited;
    if (waiter != null) {
      waiter.complete(true);
    }
  }

  public void succeed(T result) {
    decide(null);
    future.complete(result);
  }

  /**
   * Announces {@link #fail}, so that later writes see their {@link #obstacle}. Runs no callback of
   * the application, so the caller may hold a lock.
   */
  public void markFailed(Throwable cause) {
    failure = cause;
    account.recount(this);
    decide(cause);
  }

  public void fail(Throwable cause) {
    markFailed(cause);
    future.completeExceptionally(cause);
  }

  private void decide(@Nullable Throwable cause) {
    account.remove(this);
    // Release the source only now. Until the removal, it may be the only sign of the success.
    source = null;
    decided.complete(cause);
    if (entry != null) {
      entry.decided(cause);
    }
  }

  /** Lets an accepted write succeed or fail together with a future. */
  void follow(CompletableFuture<T> sent) {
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
    return !isStored && !decided.isDone() && !StoredFuture.isStored(source);
  }

  /** Completes when the write is no longer undecided. Called under the account's lock. */
  CompletableFuture<?> decision() {
    CompletableFuture<Boolean> waiter =
        Objects.requireNonNullElseGet(awaited, CompletableFuture::new);
    awaited = waiter;
    if (isStored) {
      waiter.complete(true);
    }
    return CompletableFuture.anyOf(waiter, decided);
  }

  /** Whether the write has an outcome, and its future is complete. */
  public boolean isReported() {
    return decided.isDone() && future.isDone();
  }

  /** Completes when {@link #isReported}, with the write's failure or null. */
  public CompletableFuture<@Nullable Throwable> reported() {
    CompletableFuture<@Nullable Throwable> reported = new CompletableFuture<>();
    var unused =
        decided.thenAccept(
            cause -> CheckedFuture.observe(future, thrown -> reported.complete(cause)));
    return reported;
  }
}
