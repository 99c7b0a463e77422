package io.raftlog.internal.remote.server;

import io.raftlog.ClientRights;
import io.raftlog.ClientRights.Action;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.util.List;

/**
 * Tells which producer ids of a log belong to a principal. Only these ids count towards its quota,
 * and only these are evicted for it. Immutable.
 *
 * <p>The log does not store who created an id. An id therefore belongs to the principal with the
 * most specific ACL pattern that matches it, or to several principals if their patterns are equal.
 * The id of conditional appends belongs to no principal.
 *
 * <p>The principals' patterns come from the rules, because a member may never have seen the owner
 * connect.
 */
final class ProducerOwnership {
  private final String logId;
  private final Permissions who;
  private final List<ClientRights> others;

  ProducerOwnership(String logId, Permissions who, List<ClientRights> principals) {
    this.logId = logId;
    this.who = who;
    this.others =
        principals.stream()
            .filter(other -> !other.principal().equals(who.rights().principal()))
            .filter(other -> other.allows(Action.APPEND, logId))
            .toList();
  }

  boolean owns(String producer) {
    int own = specificity(who.rights(), producer);
    return !producer.equals(ProducerId.EVENTS.toString())
        && who.mayAppend(logId, producer)
        && others.stream().noneMatch(other -> specificity(other, producer) > own);
  }

  /**
   * Returns how specifically a principal's patterns match a producer id. The id of a dead-letter
   * producer is also matched by the pattern of its consumer group.
   */
  private int specificity(ClientRights rights, String producer) {
    int ofGroup =
        DeadLetterSource.ofWriter(producer)
            .map(source -> rights.specificity(Action.SUBSCRIBE, source.log(), source.group()))
            .orElse(-1);
    return Math.max(ofGroup, rights.specificity(Action.APPEND, logId, producer));
  }
}
