package io.raftlog.internal.replica.trim;

import io.raftlog.ModuleWaits;
import io.raftlog.NodeClosedException;
import io.raftlog.Retention;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.RateLimit;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Lets the node examine records before the leader's retention trims them. Until the node's check
 * has passed them, the records are retained as if a subscription had not committed them. Each trim
 * gets a new check. Owned by the loop thread.
 */
public final class TrimGuard {
  /** Decides how far the retention may trim. It is called on the loop, and must not block. */
  public interface Check {
    /**
     * Starts the check.
     *
     * @param groups the names of the application's subscriptions, including uncommitted changes
     * @return the offset before which records may be trimmed
     */
    CompletableFuture<Long> start(Retention retention, Set<String> groups);
  }

  private final ReplicaParts parts;
  private final RateLimit warnings = RateLimit.forWarnings();
  private Check check = (retention, groups) -> CompletableFuture.completedFuture(Long.MAX_VALUE);
  private @Nullable CompletableFuture<Long> running;

  TrimGuard(ReplicaParts parts) {
    this.parts = parts;
  }

  /** Sets the check. Must be called before the replica joins the loop. */
  public void setCheck(Check check) {
    this.check = check;
  }

  /** Whether a check has ended, and {@link #limit} has not returned its result yet. */
  boolean hasResult() {
    return running != null && running.isDone();
  }

  /** Forgets a check whose trim is no longer due. A check that is still running continues. */
  void dropResult() {
    if (hasResult()) {
      running = null;
    }
  }

  /**
   * Returns the offset before which the retention may trim now, and starts a check if necessary.
   * Returns 0 while the check is running, and if it has failed.
   */
  long limit(Retention retention, Set<String> groups, long nowNanos) {
    CompletableFuture<Long> result = running == null ? check.start(retention, groups) : running;
    if (!result.isDone()) {
      if (running == null) {
        running = result;
        var unused = result.whenComplete((offset, thrown) -> parts.loop().wakeUp());
      }
      return 0;
    }
    running = null;
    try {
      return ModuleWaits.join(result);
    } catch (CompletionException e) {
      Throwable cause = Futures.cause(e);
      if (!(cause instanceof NodeClosedException) && warnings.isDue(nowNanos)) {
        parts.log().warn("delays a trim, because the check of its records failed: " + cause);
      }
      return 0;
    }
  }
}
