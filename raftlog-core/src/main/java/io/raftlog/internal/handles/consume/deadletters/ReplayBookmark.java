package io.raftlog.internal.handles.consume.deadletters;

import io.raftlog.AccessRefusedException;
import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.RaftLog;
import io.raftlog.Retention;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.SubscriptionStatus;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.handles.consume.call.ConsumeCall;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.RateLimit;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a consumer group's pending dead letters in a log that retains only uncommitted records. The
 * group's replay bookmark is a durable subscription of the dead-letter log, which a replay or a
 * discard advances. Creating it before the first dead letter makes retention wait for them. Calls
 * must not overlap, but may come from any thread.
 */
public final class ReplayBookmark {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayBookmark.class);

  /** Captures the source log and the group. Excludes the marks of single records, with an @. */
  private static final Pattern NAME = Pattern.compile("(?s)replay/([^@/][^/]*)/(.+)");

  private final ConsumeCall call;
  private final String name;
  private final RateLimit warnings = RateLimit.forWarnings();

  ReplayBookmark(ConsumeCall call) {
    this.call = call;
    this.name = "replay/" + call.logId() + "/" + call.group();
  }

  /**
   * Tests the source log and the consumer group that appear in the name of a replay bookmark.
   * Returns false for any other name.
   */
  public static boolean isOf(String name, BiPredicate<String, String> source) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && source.test(parts.group(1), parts.group(2));
  }

  /**
   * Whether a dead-letter log keeps its pending dead letters. It does not if it has an age, a
   * minimum size or a consumer group of its own, because the application has then said how long
   * they are needed.
   */
  public static boolean isNeeded(Retention retention, Collection<String> subscriptions) {
    return retention.age().isZero()
        && retention.minBytes() == 0
        && subscriptions.stream().noneMatch(ReplayBookmark::isReader);
  }

  /** Creates the bookmark, if it {@linkplain #isNeeded is needed}. */
  CompletableFuture<Void> createIfNeeded(RaftLog target) {
    if (!isNeeded(target.retention(), List.of())) {
      return CompletableFuture.completedFuture(null);
    }
    return target
        .endOffset(Consistency.LINEARIZABLE)
        .thenCompose(
            end -> {
              List<String> names =
                  target.subscriptions().stream().map(SubscriptionStatus::name).toList();
              // Never claim an existing bookmark, because that would fence a running replay.
              return names.contains(name) || !isNeeded(target.retention(), names)
                  ? CompletableFuture.<Void>completedFuture(null)
                  : target.subscription(name).thenAccept(Subscription::close);
            })
        .exceptionallyCompose(thrown -> continueUnlessRetryable(target, thrown));
  }

  private static boolean isReader(String subscription) {
    return !DeadLetter.isReplayBookmark(subscription)
        && !DeadLetters.isOf(subscription, (log, group) -> true);
  }

  /**
   * Lets the dead letter be written if another slice has created the bookmark concurrently, or if a
   * quota or a member of an earlier release rejects the bookmark. A retry would be rejected too,
   * and would block the slice. The leader retains the dead letter anyway, unless it runs an earlier
   * release.
   */
  private CompletableFuture<Void> continueUnlessRetryable(RaftLog target, Throwable thrown) {
    Throwable cause = Futures.cause(thrown);
    if (cause instanceof AccessRefusedException || cause instanceof TooManySubscriptionsException) {
      if (warnings.isDue(call.nowNanos())) {
        LOG.warn(
            "{} log {} may trim pending dead letters while its leader runs an earlier release, because it rejected the subscription {}: {}",
            call.label(),
            target.id(),
            name,
            cause.getMessage());
      }
    } else if (!(cause instanceof SubscriptionFencedException)) {
      return CompletableFuture.failedFuture(thrown);
    }
    return CompletableFuture.completedFuture(null);
  }
}
