package io.raftlog.internal.deadletters;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.replica.trim.RetentionRules;
import io.raftlog.internal.replica.trim.TrimGuard;
import io.raftlog.internal.replica.trim.TrimGuard.Trim;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Protects pending dead letters. Before every trim, the leader sets each group's replay bookmark to
 * the group's first pending dead letter. Retention treats a bookmark like any subscription, so a
 * bookmark before the log's start means that dead letters were lost. Immutable.
 *
 * <p>Dead letters are not protected if their source log was deleted, or if their log has both an
 * age or a minimum size and a consumer group, which may retry them. Their bookmark, if they have
 * one, moves past the records that are due. They get a bookmark if a size limit or a requested trim
 * deletes them before they are due, so that the loss is reported.
 *
 * @param isOpen tells whether this node runs a log
 * @param mayExist tells whether the cluster may have a log
 */
public record PendingDeadLetters(
    BacklogScanner backlog,
    Predicate<String> isOpen,
    Function<String, CompletableFuture<Boolean>> mayExist,
    Executor reads,
    LongSupplier nonces)
    implements TrimGuard.Check {

  /** Bookmarks bypass the clients' quotas, and must leave capacity for the retention holds. */
  private static final int MAX_SUBSCRIPTIONS = PositionTable.MAX_SUBSCRIPTIONS / 2;

  /** What a trim may do with the pending dead letters of one source. */
  private enum Policy {
    /**
     * A replay or discard has begun. The dead letters are kept, and the bookmark must not move: the
     * producer id of the copies depends on it, so a second attempt would store them again.
     */
    REPLAYING,
    /**
     * Nothing can be replayed. The dead letters are trimmed, and the bookmark goes with the last.
     */
    SOURCE_DELETED,
    /** The dead letters are trimmed when the log's age and minimum size no longer retain them. */
    EXPIRING,
    /** The dead letters are kept until they are replayed or discarded. */
    PROTECTED;

    /** The offset before which dead letters may be trimmed without being reported as lost. */
    long releasedOffset(Trim trim) {
      return switch (this) {
        case REPLAYING, PROTECTED -> 0;
        case SOURCE_DELETED -> trim.wantedOffset();
        case EXPIRING -> trim.expiredOffset();
      };
    }

    /**
     * The offset before which a pending dead letter needs a bookmark, to keep it or to report its
     * loss.
     */
    long bookmarkedOffset(Trim trim) {
      return switch (this) {
        case REPLAYING, PROTECTED -> Long.MAX_VALUE;
        case SOURCE_DELETED, EXPIRING -> trim.wantedOffset();
      };
    }
  }

  @Override
  public CompletableFuture<TrimGuard.Result> start(Trim trim) {
    PositionTable positions = trim.positions();
    if (positions.logMarks().hasMachine()
        || (!isDue(trim) && !mayHaveDeletedSource(positions))
        || (expires(trim)
            && trim.wantedOffset() <= trim.expiredOffset()
            && positions.groups(SubscriptionKind::isReplayProgress).isEmpty())) {
      return completedFuture(any -> TrimGuard.Limits.NONE);
    }
    return backlog
        .scan(reads)
        .thenCompose(
            end ->
                deletedLogs(positions).thenApply(deleted -> due -> settleAll(due, end, deleted)));
  }

  private static boolean isDue(Trim trim) {
    return trim.wantedOffset() > trim.startOffset();
  }

  private boolean mayHaveDeletedSource(PositionTable positions) {
    return positions.groups(SubscriptionKind::isReplayProgress).slices().stream()
        .anyMatch(id -> !isOpen.test(id.parsed().sourceLog()));
  }

  @Override
  public boolean isEssential(Trim trim) {
    return backlog.isDeadLetterLog()
        || trim.positions().logMarks().hasDeadLetters()
        || trim.tables().producers().ids().stream()
            .map(Object::toString)
            .anyMatch(DeadLetterSource::isWriter);
  }

  /**
   * Whether every retention has a finite age or minimum size, and a group consumes the log. Such a
   * group holds back the retention until it has handled the dead letters.
   */
  private static boolean expires(Trim trim) {
    return trim.rules().retentions().stream()
            .noneMatch(each -> RetentionRules.isAgeless(each) || RetentionRules.isQueue(each))
        && trim.positions().hasReader();
  }

  /** Returns each source with the subscriptions that store its replay progress. */
  private Map<DeadLetterSource, List<SubscriptionId>> sources(PositionTable positions) {
    Map<DeadLetterSource, List<SubscriptionId>> sources =
        new TreeMap<>(Comparator.comparing(DeadLetterSource::toString));
    // A log without records cannot be recognized as a dead-letter log, but may have bookmarks.
    if (backlog.isDeadLetterLog() || backlog.isEmpty()) {
      backlog.index().sources().forEach(source -> sources.put(source, new ArrayList<>()));
      for (SubscriptionId id : positions.groups(SubscriptionKind::isReplayProgress).slices()) {
        sources.computeIfAbsent(DeadLetterSource.in(id.parsed()), key -> new ArrayList<>()).add(id);
      }
    }
    return sources;
  }

  /** Finds the deleted source logs. If a lookup fails, that log counts as existing. */
  private CompletableFuture<Set<String>> deletedLogs(PositionTable positions) {
    Set<String> deleted = ConcurrentHashMap.newKeySet();
    return CompletableFuture.allOf(
            sources(positions).keySet().stream()
                .map(DeadLetterSource::log)
                .distinct()
                .map(log -> mayExist.apply(log).thenApply(exists -> exists || deleted.add(log)))
                .toArray(CompletableFuture<?>[]::new))
        .handle((done, thrown) -> deleted);
  }

  private TrimGuard.Limits settleAll(Trim trim, long end, Set<String> deletedLogs) {
    long needed = end;
    for (var each : sources(trim.positions()).entrySet()) {
      Policy policy = policyOf(trim, each.getKey(), each.getValue(), deletedLogs);
      if (policy == Policy.SOURCE_DELETED
          && backlog.index().firstFrom(each.getKey(), trim.startOffset()) >= end) {
        each.getValue().forEach(id -> remove(trim, id));
      } else if (isDue(trim)) {
        needed = Math.min(needed, settle(trim, end, each.getKey(), each.getValue(), policy));
      }
    }
    return new TrimGuard.Limits(needed, end, backlog.isDeadLetterLog());
  }

  private static Policy policyOf(
      Trim trim, DeadLetterSource source, List<SubscriptionId> progress, Set<String> deletedLogs) {
    if (deletedLogs.contains(source.log())) {
      return Policy.SOURCE_DELETED;
    }
    if (progress.stream().map(SubscriptionId::parsed).anyMatch(source::isUnfinishedChange)) {
      return Policy.REPLAYING;
    }
    return expires(trim) ? Policy.EXPIRING : Policy.PROTECTED;
  }

  /**
   * Sets the bookmark of one source, and returns the first offset that the source needs.
   *
   * @param end the offset up to which the log has been indexed
   */
  private long settle(
      Trim trim, long end, DeadLetterSource source, List<SubscriptionId> progress, Policy policy) {
    SubscriptionId id = SubscriptionId.of(source.bookmark());
    Subscribed bookmark = trim.positions().get(id);
    long from = Math.max(trim.startOffset(), trim.positions().positionOf(id));
    long released = policy.releasedOffset(trim);
    long first = Math.min(end, firstPending(source, Math.max(from, released), progress));
    if (bookmark == null) {
      // Marks get a bookmark under any retention, because only a bookmark can replace them.
      if (!progress.isEmpty() || first < Math.min(end, policy.bookmarkedOffset(trim))) {
        create(trim, id, first);
      }
    } else if (policy != Policy.REPLAYING) {
      // A bookmark before the start reports a loss, until an operator accepts it.
      boolean isLoss = bookmark.position() < trim.startOffset() && released <= trim.startOffset();
      if (!isLoss) {
        trim.changes().accept(new ControlRun.Position(id, bookmark.generation(), first));
      }
    }
    if (policy != Policy.REPLAYING) {
      removePassed(trim, source, progress, trim.positions().positionOf(id));
    }
    return first;
  }

  private long firstPending(DeadLetterSource source, long from, List<SubscriptionId> progress) {
    Set<Long> replayed =
        progress.stream()
            .filter(id -> id.kind() == SubscriptionKind.REPLAYED)
            .map(id -> id.parsed().offset())
            .collect(Collectors.toSet());
    long offset = backlog.index().firstFrom(source, from);
    while (replayed.contains(offset)) {
      offset = backlog.index().firstFrom(source, offset + 1);
    }
    return offset;
  }

  private void create(Trim trim, SubscriptionId bookmark, long offset) {
    if (trim.positions().all().size() < MAX_SUBSCRIPTIONS) {
      trim.changes().accept(new ControlRun.Claim(bookmark, 0, nonces.getAsLong(), offset));
    } else {
      trim.warnings()
          .accept(
              "cannot create the bookmark %s, because the log has %s or more subscriptions. The group's pending dead letters are retained, but their loss to a size limit or a trim would not be reported; remove unused subscriptions"
                  .formatted(bookmark, MAX_SUBSCRIPTIONS));
    }
  }

  /**
   * Removes the marks before a bookmark, and the unfinished replays to a deleted log. Both would
   * hold back the retention.
   */
  private static void removePassed(
      Trim trim, DeadLetterSource source, List<SubscriptionId> progress, long bookmark) {
    for (SubscriptionId id : progress) {
      SubscriptionName name = id.parsed();
      if (name.kind() == SubscriptionKind.REPLAYED
          ? name.offset() < bookmark
          : source.isUnfinishedChange(name)) {
        remove(trim, id);
      }
    }
  }

  private static void remove(Trim trim, SubscriptionId id) {
    long generation = Objects.requireNonNull(trim.positions().get(id)).generation();
    trim.changes().accept(new ControlRun.Removal(id, generation));
  }
}
