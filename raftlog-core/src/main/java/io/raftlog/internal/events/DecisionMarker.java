package io.raftlog.internal.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.ReadOptions;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.trim.TrimGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Marks a decider's log before a retention trims it for the first time. Thread-safe.
 *
 * <p>The {@link Indexer} sends {@link #CLAIM} ahead of the first decision, and when it finds a
 * decision that an earlier build stored without it. A leader may have no index, or may trim before
 * its index is open, so this check also examines the log's oldest and newest records.
 */
public final class DecisionMarker implements TrimGuard.Check {
  /** Creates the marker. All members use the same nonce, so a second claim has no effect. */
  static final ControlRun.Claim CLAIM = new ControlRun.Claim(SubscriptionId.DECISIONS, 0, 1, 0);

  /** How many records are examined at each end of the log, if one read returns them. */
  private static final int EXAMINED_RECORDS = 256;

  private final ReplicaBackend log;
  private final Executor reads;
  private final TrimGuard.Check next;
  private volatile boolean hasFoundNone;

  /** Creates a check that runs {@code next} unless it finds decisions. */
  public DecisionMarker(ReplicaBackend log, Executor reads, TrimGuard.Check next) {
    this.log = log;
    this.reads = reads;
    this.next = next;
  }

  @Override
  public CompletableFuture<TrimGuard.Result> start(TrimGuard.Trim trim) {
    CompletableFuture<TrimGuard.Result> rest = next.start(trim);
    if (!mustExamine(trim)) {
      return rest;
    }
    return completedFuture(log.endOffset())
        .thenComposeAsync(this::findDecision, reads)
        .thenCompose(found -> found ? completedFuture(DecisionMarker::mark) : rest);
  }

  private static TrimGuard.Limits mark(TrimGuard.Trim trim) {
    trim.changes().accept(CLAIM);
    return TrimGuard.Limits.NONE;
  }

  @Override
  public boolean isEssential(TrimGuard.Trim trim) {
    return next.isEssential(trim)
        || (mustExamine(trim) && trim.tables().producers().knows(ProducerId.EVENTS));
  }

  private boolean mustExamine(TrimGuard.Trim trim) {
    return !hasFoundNone
        && trim.startOffset() == 0
        && trim.wantedOffset() > 0
        && trim.rules().canTrim()
        && !trim.positions().logMarks().hasMachine();
  }

  private CompletableFuture<Boolean> findDecision(long end) {
    return hasDecisionFrom(0)
        .thenCompose(
            found ->
                found
                    ? completedFuture(true)
                    : hasDecisionFrom(Math.max(0, end - EXAMINED_RECORDS)))
        // An unreadable entry must not block the trim that would remove it.
        .exceptionally(unreadable -> false)
        .thenApply(
            found -> {
              hasFoundNone = !found;
              return found;
            });
  }

  private CompletableFuture<Boolean> hasDecisionFrom(long offset) {
    return log.read(offset, ReadOptions.DEFAULT.withMaxRecords(EXAMINED_RECORDS), null)
        .thenApply(page -> page.records().stream().anyMatch(DecisionRequest::endsDecision));
  }
}
