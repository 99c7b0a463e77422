package io.raftlog.internal.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.Retention;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.handles.consume.deadletters.ReplayBookmark;
import io.raftlog.internal.replica.trim.TrimGuard;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Keeps the leader's retention from trimming pending dead letters that have no {@link
 * ReplayBookmark}. They were written under another retention or by a consumer that could not create
 * the bookmark, or the bookmark was removed. Immutable.
 *
 * @param mayExist tells whether the cluster may have a log. The dead letters of a deleted log are
 *     not pending, because they can be neither replayed nor discarded
 */
record PendingDeadLetters(
    ReplicaBackend log,
    BacklogScanner backlog,
    Function<String, CompletableFuture<Boolean>> mayExist,
    Executor executor)
    implements TrimGuard.Check {

  @Override
  public CompletableFuture<Long> start(Retention retention, Set<String> groups) {
    if (log.positions().hasMachine() || !ReplayBookmark.isNeeded(retention, groups)) {
      return completedFuture(Long.MAX_VALUE);
    }
    return completedFuture(executor)
        .thenComposeAsync(backlog::measure, executor)
        .thenCompose(this::limit);
  }

  /** Returns an offset that has no pending dead letter before it. */
  private CompletableFuture<Long> limit(BacklogScanner.Result measured) {
    CompletableFuture<Long> limit = completedFuture(measured.endOffset());
    for (var first : measured.firstPendingOffsets().entrySet()) {
      limit =
          limit.thenCombine(
              mayExist.apply(first.getKey()),
              (offset, exists) -> exists ? Math.min(offset, first.getValue()) : offset);
    }
    return limit;
  }
}
