package io.raftlog.internal.replica.trim;

import io.raftlog.NodeClosedException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the node examine records, and change subscriptions, before the leader trims. The changes
 * precede the trim in the log. Each trim gets a new check. Owned by the loop thread.
 */
public final class TrimGuard {
  /** Starts to examine the records. It is called on the loop, and must not block. */
  public interface Check {
    CompletableFuture<Result> start(Trim trim);

    /** Whether the log is already known to have records that the check protects. */
    default boolean isEssential(Trim trim) {
      return false;
    }
  }

  /** Applies a finished check to the trim that is due now. It is called on the loop. */
  public interface Result {
    Limits applyTo(Trim trim);
  }

  /**
   * How far a trim may go.
   *
   * @param neededOffset the retention treats this offset like a subscription's committed offset
   * @param checkedOffset no trim may pass this offset, even for a size limit or a request
   * @param isDeadLetterLog whether the check protects the records, so that a queue does not wait
   *     for its first consumer group
   */
  public record Limits(long neededOffset, long checkedOffset, boolean isDeadLetterLog) {
    public static final Limits NONE = new Limits(Long.MAX_VALUE, Long.MAX_VALUE, false);
    private static final Limits WAITING = new Limits(0, 0, false);
    private static final Limits UNKNOWN = new Limits(0, Long.MAX_VALUE, false);
  }

  /**
   * A trim that the leader is about to append, or the preview of a trim.
   *
   * @param tables the log's state, which for a real trim includes the uncommitted entries
   * @param positions the log's subscriptions, or a copy of them for a preview
   * @param changes applies a change to {@code positions}, and for a real trim appends it to the log
   * @param expiredOffset the offset before which the age and the minimum size retain nothing
   * @param wantedOffset the new start offset, if no subscription holds it back
   */
  public record Trim(
      ReplicatedTables tables,
      PositionTable positions,
      Consumer<ControlRun.OfSubscription> changes,
      RetentionRules rules,
      long expiredOffset,
      long wantedOffset,
      Consumer<String> warnings) {
    public long startOffset() {
      return tables.trim().startOffset();
    }
  }

  private static final long MAX_GROWTH_BYTES = 32L << 20;

  private final ReplicaParts parts;
  private final RateLimit warnings = RateLimit.forWarnings();
  private Check check = trim -> CompletableFuture.completedFuture(due -> Limits.NONE);
  private @Nullable CompletableFuture<Result> running;
  private long startedBytes;
  private long startedNanos;

  TrimGuard(ReplicaParts parts) {
    this.parts = parts;
  }

  /** Sets the check. Must be called before the replica joins the loop. */
  public void setCheck(Check check) {
    this.check = check;
  }

  Check check() {
    return check;
  }

  /** Whether a check has ended, and its result has not been dropped yet. */
  boolean hasResult() {
    return running != null && running.isDone();
  }

  /** Forgets the result of a check. A check that is still running continues. */
  void dropResult() {
    if (hasResult()) {
      running = null;
    }
  }

  /**
   * Returns how far a trim may go now, and starts a check if necessary. Size limits and requests
   * proceed without a result if the check has failed or is overdue.
   */
  Limits prepare(Trim trim, long nowNanos) {
    CompletableFuture<Result> result = running == null ? check.start(trim) : running;
    if (!result.isDone()) {
      if (running == null) {
        running = result;
        startedBytes = parts.applier().appliedBytes();
        startedNanos = nowNanos;
        var unused = result.whenComplete((done, thrown) -> parts.loop().wakeUp());
      }
      return isOverdue(trim, nowNanos) ? Limits.UNKNOWN : Limits.WAITING;
    }
    try {
      return ModuleWaits.join(result).applyTo(trim);
    } catch (CompletionException e) {
      Throwable cause = Futures.cause(e);
      if (cause instanceof NodeClosedException) {
        return Limits.WAITING;
      }
      if (warnings.isDue(nowNanos)) {
        parts
            .log()
            .warn(
                "trims only for size limits and requests, because the check for pending dead letters failed: "
                    + cause);
      }
      return Limits.UNKNOWN;
    }
  }

  /**
   * A hung read must neither block the trims of an ordinary log, nor let any log fill the disks.
   */
  private boolean isOverdue(Trim trim, long nowNanos) {
    return parts.applier().appliedBytes() - startedBytes >= MAX_GROWTH_BYTES
        || (nowNanos - startedNanos >= parts.core().config().electionTimeoutNanos()
            && !check.isEssential(trim));
  }
}
