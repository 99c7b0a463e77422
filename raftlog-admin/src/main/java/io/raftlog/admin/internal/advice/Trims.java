package io.raftlog.admin.internal.advice;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.SuggestedCommand;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the consumer groups whose unhandled records were trimmed, or soon will be. It compares
 * stored offsets, so it does not depend on a running consumer.
 */
final class Trims {
  private static final double NEARLY_FULL = 0.8;

  /** A group is close to the start of its log while it is in the oldest fifth. */
  private static final int OLDEST_PARTS = 5;

  private Trims() {}

  /** Returns the most advanced replica of each log, by the log's name. */
  static Map<String, NodeView.Log> newestReplicas(Collection<NodeView> nodes) {
    BinaryOperator<NodeView.Log> newer =
        BinaryOperator.maxBy(
            Comparator.comparingLong(NodeView.Log::startOffset)
                .thenComparingLong(NodeView.Log::endOffset)
                .thenComparing(NodeView.Log::ready));
    Map<String, NodeView.Log> newest = new TreeMap<>();
    nodes.forEach(node -> node.logs().forEach(log -> newest.merge(log.log(), log, newer)));
    return newest;
  }

  static List<Finding> losses(Collection<NodeView> nodes) {
    List<Finding> losses = new ArrayList<>();
    for (NodeView.Log log : newestReplicas(nodes).values()) {
      for (SubscriptionStatus group : log.subscriptions()) {
        if (group.position() < log.startOffset() && SubscriptionKind.of(group.name()).isReader()) {
          losses.add(loss(log, group));
        }
      }
    }
    return losses;
  }

  private static Finding loss(NodeView.Log log, SubscriptionStatus group) {
    long lost = log.startOffset() - group.position();
    String text =
        "group %s of log %s has lost records: up to %s %s trimmed before it handled them"
            .formatted(
                group.name(), log.log(), Words.count(lost, "record"), lost == 1 ? "was" : "were");
    return Finding.ofGroup(log.log(), group.name(), text)
        .withKind(Finding.Kind.TRIMMED)
        .withCommandAdvice(
            "If a backup folder has the records, undo the trim first; see docs/operate/restore.md. To accept the loss and continue, run `%s`. If the group is retired, run `%s`"
                .formatted(
                    SuggestedCommand.of(
                        "subscriptions skip --yes", log.log(), group.name(), group.position()),
                    SuggestedCommand.of("subscriptions remove --yes", log.log(), group.name())));
  }

  /**
   * Warns of each replay bookmark that a trim has passed. The trimmed records can no longer be
   * examined, and some may have belonged to other groups, so the count is an upper bound.
   */
  static List<Finding> deadLetterLosses(Collection<NodeView> nodes) {
    List<Finding> losses = new ArrayList<>();
    for (NodeView.Log log : newestReplicas(nodes).values()) {
      for (SubscriptionStatus bookmark : log.subscriptions()) {
        DeadLetterSource owner =
            DeadLetterSource.in(SubscriptionKind.BOOKMARK, bookmark.name()).orElse(null);
        if (bookmark.position() < log.startOffset() && owner != null) {
          losses.add(
              Finding.of(
                  "group %s of log %s may have lost up to %s: log %s was trimmed past the group's replay bookmark. To accept the loss, run `%s`"
                      .formatted(
                          owner.group(),
                          owner.log(),
                          Words.count(
                              log.startOffset() - bookmark.position(), "pending dead letter"),
                          log.log(),
                          SuggestedCommand.of(
                              "subscriptions skip --yes",
                              log.log(),
                              bookmark.name(),
                              bookmark.position()))));
        }
      }
    }
    return losses;
  }

  /** Warns if the log is nearly at its size limit, and the group still needs its oldest records. */
  static Optional<String> warning(GroupsView.Group group, NodeView.Log log) {
    Long size = log.retainedBytes();
    long limit = sizeLimit(group.lagMillis(), log);
    long start = log.startOffset();
    long position = group.committedOffset();
    boolean isAtRisk =
        size != null
            && size >= NEARLY_FULL * limit
            && position >= start
            && (position - start) * OLDEST_PARTS < log.endOffset() - start;
    return isAtRisk
        ? Optional.of(
            "group %s of log %s may soon lose records: it has not handled the oldest ones, and the log is near its size limit of %s. Let the group catch up, or raise the limit with `raftlog retention`"
                .formatted(group.name(), group.log(), Words.size(limit)))
        : Optional.empty();
  }

  /** Whether a log is nearly at the size from which even new records are trimmed. */
  static boolean isNearlyFull(NodeView.Log log) {
    Long size = log.retainedBytes();
    return size != null && size >= NEARLY_FULL * sizeLimit(0L, log);
  }

  /**
   * Returns the smallest size at which records of a given age can be trimmed. The limit for lagging
   * groups applies only to records that the log would no longer retain for their age.
   */
  private static long sizeLimit(@Nullable Long lagMillis, NodeView.Log log) {
    NodeView.Limits limits = log.retention();
    Long maxBytes = limits.maxBytes();
    Long heldBytes = limits.heldBytes();
    Long keepMillis = limits.keepMillis();
    long limit = maxBytes == null ? Long.MAX_VALUE : maxBytes;
    boolean isHeld = keepMillis != null && lagMillis != null && lagMillis >= keepMillis;
    return isHeld && heldBytes != null && heldBytes < limit - limits.minBytes()
        ? heldBytes + limits.minBytes()
        : limit;
  }
}
