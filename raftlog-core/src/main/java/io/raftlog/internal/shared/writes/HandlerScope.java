package io.raftlog.internal.shared.writes;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The call of a consumer group's handler that a thread is running. Every {@link Write} that the
 * thread begins belongs to that call, and so does every <i>chained</i> write, which a callback of
 * such a write begins. The call's records are committed only when those writes have an outcome.
 * Thread-safe.
 */
public abstract class HandlerScope implements WriteOwner {
  private static final ThreadLocal<@Nullable WriteOwner> CURRENT = new ThreadLocal<>();

  /**
   * What a handler's call learns about one of its writes or callbacks. The call waits until the
   * entry is decided and has run its callbacks. Any thread may call these methods.
   */
  public interface Entry extends WriteOwner {
    String logId();

    /** Identifies the writes that must stay in order with this write; null if there are none. */
    @Nullable Object sequence();

    /**
     * Runs the entry's callbacks, whose writes are chained to it. Returns the result of the work.
     */
    <T extends @Nullable Object> T runCallbacks(Supplier<T> work);

    /**
     * Adds a callback to this entry's chain, from any thread. Returns null if the entry's record
     * may have been committed already.
     */
    @Nullable Entry tryAddCallback();

    /** Reports that this callback has thrown. */
    void callbackFailed(Throwable thrown);

    /** Reports that this callback will never run, because of a timeout or a cancellation. */
    void callbackSkipped(Throwable cause);

    /** Ends an entry that has appended nothing, and runs no callback. */
    void discard();

    /** Completes when the write has an outcome, and no callback may still recover from it. */
    CompletableFuture<?> settled();

    /** Returns the failure of an earlier write that this write must not overtake, or null. */
    @Nullable Throwable earlierFailure();

    /** Reports the write's outcome: its failure, or null. */
    void decided(@Nullable Throwable failure);

    /** Reports that a wait for the write's future has thrown on the calling thread. */
    void thrown(Throwable cause);

    /** Reports that a wait for the write's future, or for a dependent stage, has timed out. */
    void timedOut();

    /** Reports that a test of the write's future has shown a failure. This is no recovery. */
    void polled();

    /** Reports a callback that may replace the write's failure with a value. */
    void recoveryBegan();

    /** Reports that such a callback has ended, and the failure that it has replaced, or null. */
    void recoveryEnded(@Nullable Throwable replaced);
  }

  /** Returns the calling thread's scope; null unless it is running a handler, and no callback. */
  public static @Nullable HandlerScope current() {
    return CURRENT.get() instanceof HandlerScope scope ? scope : null;
  }

  /** Returns the owner of the calling thread's writes, or null if they belong to no handler. */
  public static @Nullable WriteOwner owner() {
    return CURRENT.get();
  }

  /** Sets the calling thread's owner, and returns the previous one, which the caller restores. */
  public static @Nullable WriteOwner replace(@Nullable WriteOwner owner) {
    WriteOwner previous = CURRENT.get();
    if (owner != null || previous != null) {
      CURRENT.set(owner);
    }
    return previous;
  }

  /** Runs raftlog's own work, whose writes belong to no handler, on the calling thread. */
  public static <T extends @Nullable Object> T outside(Supplier<T> work) {
    WriteOwner owner = replace(null);
    try {
      return work.get();
    } finally {
      var unused = replace(owner);
    }
  }

  /**
   * Records that the calling thread waits for a log, if the thread is running a handler. The
   * consumer's status then names the log, and the handler's timeout pauses.
   *
   * @return the action that ends the wait
   */
  public static Runnable beginWait(String logId) {
    HandlerScope scope = current();
    if (scope == null) {
      return () -> {};
    }
    return scope.add(logId, null)::discard;
  }

  /** See {@link io.raftlog.ConsumeHandler#attempt}. */
  public abstract int attempt();

  /** Ends a wait of the handler's thread with an exception, if the slice is being given up. */
  public abstract void throwIfReleased();

  /**
   * Must precede the commit of every database transaction on a handler's thread, because a
   * redelivery may find the transaction's changes, and skip its record. Waits until all writes so
   * far have an outcome, and throws the first failure from which the handler has not recovered.
   *
   * @throws io.raftlog.RetryLaterException if the writes make no progress for a few seconds. The
   *     handler's call then fails even if it catches this exception
   */
  public abstract void awaitWrites();

  /** Returns for how long writes have had no outcome, which is not the handler's own time. */
  public abstract long waitedNanos();
}
