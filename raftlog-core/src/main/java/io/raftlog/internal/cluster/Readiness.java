package io.raftlog.internal.cluster;

import io.raftlog.LogStatus;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.cluster.catalog.MemberRole;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.cluster.catalog.RosterMember;
import io.raftlog.internal.replica.Replica;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's replicas let it be ready. Any thread.
 *
 * <p>A log that is not bootstrapped here may be new in this release of the application, and must
 * then not block the rolling update. But this node may also have lost the log with its disk. Then
 * the node must not be ready, or an operator would go on to replace the next disk.
 */
final class Readiness {
  private final ClusterContext node;
  private final boolean wasEmpty;

  /** Since when the bootstrapped logs are known to be ready. */
  private volatile @Nullable Long readyNanos;

  Readiness(ClusterContext node, boolean wasEmpty) {
    this.node = node;
    this.wasEmpty = wasEmpty;
  }

  boolean holds(Roster roster) {
    boolean isLearner = roster.member(node.id()).filter(Readiness::isLearner).isPresent();
    boolean hasFormed = false;
    boolean hasUnformed = false;
    for (Replica replica : node.logs().replicas().toList()) {
      LogStatus status = replica.status();
      if (status.isReady() || (isLearner && keepsUp(status))) {
        hasFormed = true;
      } else if (!status.formed() && status.isAlive() && !replica.members().hasHeardOfFormation()) {
        hasUnformed = true;
      } else {
        return false;
      }
    }
    return hasFormed && (!wasEmpty || hasWaitedForNews(hasUnformed));
  }

  /**
   * Whether this node has every log of the cluster. A wiped node regains its vote in the first logs
   * before it has opened the others.
   *
   * @param hasCatalogLogs whether this node has caught up with the catalog, and has its logs
   */
  boolean hasAllLogs(boolean hasCatalogLogs) {
    List<Replica> unformed =
        node.logs().replicas().filter(replica -> !replica.status().formed()).toList();
    if (!hasCatalogLogs) {
      // A node that restarts without a majority cannot catch up, but it has lost nothing.
      return !wasEmpty
          && unformed.isEmpty()
          && node.logs()
              .replica(Catalog.LOG_ID)
              .filter(log -> log.status().leader().isEmpty())
              .isPresent();
    }
    return unformed.stream().noneMatch(replica -> replica.members().hasHeardOfFormation())
        && node.logs().replicas().anyMatch(replica -> replica.status().voting())
        && (!wasEmpty || hasWaitedForNews(!unformed.isEmpty()));
  }

  /**
   * Whether a wiped node has given the others enough time to tell it about the logs that it lacks.
   */
  private boolean hasWaitedForNews(boolean hasUnformed) {
    long now = node.nowNanos();
    Long since = readyNanos;
    if (!hasUnformed) {
      since = now - node.formationNewsNanos();
    } else if (since == null) {
      since = now;
    }
    readyNanos = since;
    return now - since >= node.formationNewsNanos();
  }

  private static boolean keepsUp(LogStatus status) {
    return status.caughtUp() && status.storageDelay().compareTo(LogStatus.MAX_STORAGE_DELAY) < 0;
  }

  /** Whether a member is not meant to vote. */
  private static boolean isLearner(RosterMember member) {
    return member.role() == MemberRole.LEARNER
        || (member.role() == MemberRole.VOTER && member.target() == MemberRole.LEARNER);
  }
}
