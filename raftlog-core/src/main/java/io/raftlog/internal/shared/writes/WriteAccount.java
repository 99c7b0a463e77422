package io.raftlog.internal.shared.writes;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The account of the {@link Write}s that a close could lose. A close waits for every undecided
 * write. It throws if a write has failed or is still undecided, unless the application has
 * {@linkplain CheckedFuture checked} that write or a later flush. Thread-safe.
 *
 * <p>A node or client has one account, which includes the accounts of its logs, producers and
 * templates. An account only counts its failed writes, so its size does not grow with them.
 */
public final class WriteAccount {
  private static final Logger LOG = LoggerFactory.getLogger(WriteAccount.class);

  /** Which accounts count a write as failed and unchecked. */
  enum Counted {
    NO,
    OWN_ACCOUNT,
    INSTANCE_TOO
  }

  private final String owner;

  /** The account of the node or client; null in that account itself. */
  private final @Nullable WriteAccount instance;

  /** The included accounts that have pending writes. */
  private final Set<WriteAccount> busy = ConcurrentHashMap.newKeySet();

  private final AtomicInteger registrations = new AtomicInteger();
  private volatile @Nullable RaftLogException rejection;
  private volatile boolean isSealed;
  private volatile boolean isExempt;

  /** Guards the fields below. An included account acquires its own lock first. */
  private final ReentrantLock lock = new BargingLock();

  /** The end of the list of pending writes. */
  private @Nullable Write<?> newest;

  private long calls;

  /** The number of failed writes that were not checked. */
  private long unchecked;

  /** How many of the {@link #unchecked} writes no flush or close has reported either. */
  private long unreported;

  private long reportedUpTo;
  private long lastFailedNumber;
  private @Nullable Throwable lastCause;

  /** Creates the account of a node or client. {@code owner} names it in messages. */
  public WriteAccount(String owner) {
    this(owner, null);
  }

  private WriteAccount(String owner, @Nullable WriteAccount instance) {
    this.owner = owner;
    this.instance = instance;
  }

  /** Creates an account that the account of the same node or client includes. */
  public WriteAccount newAccount(String newOwner) {
    return new WriteAccount(newOwner, root());
  }

  private WriteAccount root() {
    return instance == null ? this : instance;
  }

  /** Counts a write as pending, unless new writes are rejected. */
  void maybeAdd(Write<?> write) {
    lock.lock();
    try {
      // Become busy before looking for a close, so that either this call or the close sees the
      // other.
      if (newest == null && instance != null) {
        instance.busy.add(this);
      }
      if (rejection() == null) {
        write.number = ++calls;
        write.older = newest;
        if (newest != null) {
          newest.newer = write;
        }
        newest = write;
      }
    } finally {
      lock.unlock();
    }
  }

  // The comparison is by identity, because the list links the writes themselves.
  @SuppressWarnings("ReferenceEquality")
  void remove(Write<?> write) {
    lock.lock();
    try {
      if (write.older != null) {
        write.older.newer = write.newer;
      }
      if (write.newer != null) {
        write.newer.older = write.older;
      } else if (newest == write) {
        newest = write.older;
      }
      write.older = null;
      write.newer = null;
      if (newest == null && instance != null) {
        instance.busy.remove(this);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Counts a write that has failed immediately, as the account's latest write. */
  void countRejection(Write<?> write) {
    lock.lock();
    try {
      write.number = ++calls;
      recount(write);
    } finally {
      lock.unlock();
    }
  }

  /** Updates the counts after a write has failed, or after a failed write was checked. */
  void recount(Write<?> write) {
    lock.lock();
    try {
      boolean counts = !write.isChecked();
      if (counts == (write.counted != Counted.NO)) {
        return;
      }
      boolean reachesInstance = counts ? !root().isSealed : write.counted == Counted.INSTANCE_TOO;
      write.counted =
          !counts ? Counted.NO : reachesInstance ? Counted.INSTANCE_TOO : Counted.OWN_ACCOUNT;
      int change = counts ? 1 : -1;
      unchecked += change;
      lastFailedNumber = Math.max(lastFailedNumber, write.number);
      lastCause = counts ? write.failure() : lastCause;
      if (write.number > reportedUpTo) {
        unreported += change;
        if (instance != null && reachesInstance) {
          instance.addUnreported(change, counts ? lastCause : null);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private void addUnreported(long change, @Nullable Throwable cause) {
    lock.lock();
    try {
      unreported += change;
      lastCause = cause == null ? lastCause : cause;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a future for a flush of the writes so far. Checking that future keeps a close from
   * reporting them.
   */
  public CompletableFuture<Void> newFlush() {
    lock.lock();
    try {
      long covered = calls;
      return new CheckedFuture<>(() -> reportUpTo(covered), null);
    } finally {
      lock.unlock();
    }
  }

  /** Has no effect if a later write has failed, because the counts cannot tell the two apart. */
  private void reportUpTo(long number) {
    lock.lock();
    try {
      if (number >= lastFailedNumber && number > reportedUpTo) {
        reportedUpTo = number;
        if (instance != null && unreported != 0) {
          instance.addUnreported(-unreported, null);
        }
        unreported = 0;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the failure of a flush, or null if all failed writes were checked. */
  public @Nullable IllegalStateException failureOfFlush() {
    lock.lock();
    try {
      return unchecked == 0 ? null : uncheckedFailure(unchecked);
    } finally {
      lock.unlock();
    }
  }

  private IllegalStateException uncheckedFailure(long count) {
    return new IllegalStateException(
        "%s: %s appends have failed, and their futures were never checked, so their records may be missing from the log. Use Producer.send, which waits for capacity, and check flush() or each future"
            .formatted(owner, count),
        lastCause);
  }

  /** Keeps every close from waiting for this account's writes, and from reporting them. */
  public void exempt() {
    isExempt = true;
    isSealed = true;
    reportUpTo(Long.MAX_VALUE);
  }

  /**
   * Counts a producer's registration until the stages that depend on it have run. Those stages may
   * append records, which a close must also wait for. Cancelling the returned future ends the wait.
   */
  public <T> CompletableFuture<T> watchRegistration(CompletableFuture<T> call) {
    AtomicInteger count = root().registrations;
    count.incrementAndGet();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    var unusedCount = ended.thenRun(count::decrementAndGet);
    CompletableFuture<T> result = new CompletableFuture<>();
    var unusedCancellation =
        result.exceptionally(
            thrown -> {
              if (result.isCancelled()) {
                ended.complete(true);
              }
              return null;
            });
    var unused =
        call.whenComplete(
            (value, thrown) -> {
              if (thrown == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(thrown);
              }
              ended.complete(true);
            });
    return result;
  }

  public boolean hasRegistrations() {
    return !isExempt && registrations.get() > 0;
  }

  /** Rejects new writes from now on, so that a busy thread cannot prolong a close. */
  public void rejectNew(RaftLogException cause) {
    if (rejection == null) {
      rejection = cause;
    }
  }

  /** Returns the exception with which a new write must be rejected, or null. */
  public @Nullable RaftLogException rejection() {
    RaftLogException own = rejection;
    return own != null || instance == null ? own : instance.rejection;
  }

  /** Whether a close must wait for a write of this account, or of an included account. */
  public boolean hasUndecided() {
    return count(false, 1) > 0;
  }

  /** Whether every write of this account has an outcome, even if the account is exempt. */
  public boolean areAllDecided() {
    return newestUndecided() == null;
  }

  /** Returns a future for the newest write that a close must wait for, or null. */
  public @Nullable CompletableFuture<?> nextDecision() {
    lock.lock();
    try {
      Write<?> write = isExempt ? null : newestUndecided();
      return write == null ? null : write.decision();
    } finally {
      lock.unlock();
    }
  }

  /** Returns a future that completes when this account's unchecked writes so far are decided. */
  public CompletableFuture<?> uncheckedDecisions() {
    List<CompletableFuture<?>> decisions = new ArrayList<>();
    lock.lock();
    try {
      for (Write<?> each = newest; each != null; each = each.older) {
        if (!each.isChecked()) {
          decisions.add(each.decision());
        }
      }
    } finally {
      lock.unlock();
    }
    return CompletableFuture.allOf(decisions.toArray(CompletableFuture<?>[]::new));
  }

  private @Nullable Write<?> newestUndecided() {
    lock.lock();
    try {
      Write<?> write = newest;
      while (write != null && !write.isUndecided()) {
        write = write.older;
      }
      return write;
    } finally {
      lock.unlock();
    }
  }

  /** Counts the undecided writes, including those of included accounts, up to about a limit. */
  private long count(boolean onlyUnchecked, long limit) {
    if (isExempt) {
      return 0;
    }
    long count = busy.stream().mapToLong(account -> account.count(onlyUnchecked, limit)).sum();
    lock.lock();
    try {
      for (Write<?> each = newest; each != null && count < limit; each = each.older) {
        boolean isChecked = each.isChecked() || each.number <= reportedUpTo;
        count += each.isUndecided() && !(onlyUnchecked && isChecked) ? 1 : 0;
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Keeps later failures out of the account of a node or client. Its close can then give other
   * threads the time to check their earlier failures, although they keep making calls.
   */
  public void seal() {
    isSealed = true;
  }

  /** Whether a write has failed, and the application has not learned of the failure. */
  public boolean hasUnreportedFailure() {
    lock.lock();
    try {
      return unreported > 0;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends a close that has finished waiting. Logs a warning about the undecided writes, and throws
   * if the application would not learn that a record may be lost. Throws only once for each write.
   *
   * @param advice how to wait longer
   */
  public void report(String advice) {
    long undecided = count(false, Long.MAX_VALUE);
    long unknown = count(true, Long.MAX_VALUE);
    if (undecided > 0) {
      LOG.warn("{}", Printable.of(unconfirmed(undecided, advice)));
    }
    lock.lock();
    try {
      RuntimeException failure =
          unknown > 0
              ? new AppendOutcomeUnknownException(unconfirmed(unknown, advice))
              : unreported > 0 ? uncheckedFailure(unreported) : null;
      reportUpTo(calls);
      if (failure != null) {
        throw failure;
      }
    } finally {
      lock.unlock();
    }
  }

  private String unconfirmed(long count, String advice) {
    return "%s was closed with %s appends that the log has not confirmed in time, so their records may be missing. %s"
        .formatted(owner, count, advice);
  }
}
