package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.cluster.catalog.CatalogCommands;
import io.raftlog.internal.cluster.catalog.MemberRole;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.cluster.catalog.RosterMember;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.shared.RateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the catalog commands that do not come from a user's call: the initial member list ({@link
 * Roster}), this node's incarnation (the random id of its storage), and the steps of a membership
 * change. Every member submits such commands, and the catalog accepts the first copy of each. Used
 * only by the cluster thread.
 *
 * <p>A membership change has these phases:
 *
 * <ul>
 *   <li>Catching up: the plan has the old voters, with the new nodes as learners. The phase ends
 *       when each new node has caught up on all logs, and all nodes have the same statically
 *       configured logs.
 *   <li>Switching: the plan has the new voters, with the leaving nodes as learners. The phase ends
 *       when every log has committed a membership with only the new voters.
 *   <li>Reverting, after {@code cancel}: the plan has the old voters, under a new version. The
 *       phase ends when every log has committed a membership with only the old voters. Another
 *       change may replace this phase, because an old voter may be lost.
 * </ul>
 *
 * <p>A statically configured log that has not bootstrapped delays a change by at most six election
 * timeouts.
 */
final class ChangeDriver {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeDriver.class);
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ClusterContext node;
  private final CatalogLog catalog;
  private final Gossip gossip;
  private final RateLimit progress;
  private CompletableFuture<?> submitted = CompletableFuture.completedFuture(true);

  /** The revision of the roster for which the last command was submitted. */
  private long submittedRevision = -1;

  private boolean hasIdentified;

  /** Whether a membership change is in progress, and since when this node has known that. */
  private boolean isChanging;

  private long changingNanos;

  /**
   * Whether the membership change ignores statically configured logs that are not bootstrapped on
   * this node. True once the change has lasted long enough to conclude that such a log is not
   * bootstrapped on any other node either.
   */
  private boolean skipsUnbootstrapped;

  ChangeDriver(ClusterContext node, CatalogLog catalog, Gossip gossip) {
    this.node = node;
    this.catalog = catalog;
    this.gossip = gossip;
    this.progress = new RateLimit(PROGRESS_NANOS, node.nowNanos());
  }

  void work(DesiredState local, long nowNanos) {
    Roster roster = local.roster();
    changingNanos = isChanging ? changingNanos : nowNanos;
    isChanging = roster.phase() != Roster.Phase.SETTLED;
    skipsUnbootstrapped = nowNanos - changingNanos >= node.bootstrapDiscoveryNanos();
    if (roster.phase() == Roster.Phase.SETTLED) {
      progress.restart(nowNanos);
    } else if (progress.isDue(nowNanos)) {
      obstacle(local)
          .ifPresent(
              what -> LOG.info("node={} the membership change is waiting: {}", node.id(), what));
    }
    boolean isFree =
        submitted.isCompletedExceptionally()
            || (submitted.isDone() && submittedRevision != roster.revision());
    if (isFree && catalog.isOpen()) {
      nextCommand(local)
          .ifPresent(
              command -> {
                submittedRevision = roster.revision();
                submitted = catalog.submit(command);
              });
    }
  }

  private Optional<byte[]> nextCommand(DesiredState local) {
    Roster roster = local.roster();
    if (!roster.isAgreed()) {
      return catalog.voters().flatMap(this::firstRoster);
    }
    RosterMember own = roster.member(node.id()).orElse(null);
    if (own == null || !local.hasLogsOfRoster()) {
      return Optional.empty();
    }
    // Report the incarnation only once. Otherwise two processes with the same id would overwrite
    // each other forever.
    hasIdentified |= own.incarnation().equals(node.self().incarnation());
    if (!hasIdentified) {
      return Optional.of(CatalogCommands.identify(node.self()));
    }
    boolean isDue = roster.phase() != Roster.Phase.SETTLED && obstacle(local).isEmpty();
    // Only a member from before the change may end the CATCHING_UP phase, because only such a
    // member knows which statically configured logs the new members must have.
    boolean mayDecide = own.role() != MemberRole.NONE || roster.phase() == Roster.Phase.SWITCHING;
    return isDue && mayDecide ? Optional.of(CatalogCommands.advance(roster)) : Optional.empty();
  }

  private Optional<byte[]> firstRoster(Membership founders) {
    List<RosterMember> members = new ArrayList<>();
    for (Member voter : founders.voters()) {
      String address = node.configured().get(voter.node());
      if (address == null) {
        return Optional.empty();
      }
      members.add(
          new RosterMember(
              voter.node(), address, voter.incarnation(), MemberRole.VOTER, MemberRole.VOTER));
    }
    return node.logs()
        .replica(Catalog.LOG_ID)
        .flatMap(replica -> replica.status().formationId())
        .map(origin -> CatalogCommands.found(origin, members));
  }

  /** Whether this node is joining, and has caught up with all logs. */
  boolean isReadyToJoin(DesiredState local) {
    return local.roster().phase() == Roster.Phase.CATCHING_UP
        && local
            .roster()
            .member(node.id())
            .filter(
                member ->
                    member.isJoining() && member.incarnation().equals(node.self().incarnation()))
            .isPresent()
        && local.hasLogsOfRoster()
        && hidden(local).isEmpty()
        && node.logs()
            .replicas()
            .filter(replica -> !isUnbootstrapped(replica))
            .map(Replica::status)
            .allMatch(status -> status.formed() && status.caughtUp());
  }

  /**
   * Whether the membership change should ignore a statically configured log because the log is not
   * bootstrapped yet. Bootstrapping needs all voters, so waiting for it would block the removal of
   * a lost voter. No log is bootstrapped during a change; the new voters bootstrap it afterwards.
   */
  private boolean isUnbootstrapped(Replica replica) {
    return skipsUnbootstrapped
        && node.builderLogs().containsKey(replica.config().logId())
        && !replica.status().formed();
  }

  /**
   * Returns the name of a log that was created at runtime, but that this node cannot open because a
   * statically configured log has the same name.
   */
  private Optional<String> hidden(DesiredState local) {
    return node.builderLogs().keySet().stream()
        .filter(name -> local.catalog().log(name).isPresent())
        .findFirst();
  }

  /**
   * Describes for an operator what prevents the current phase of the membership change from ending.
   * Returns empty if nothing does.
   */
  Optional<String> obstacle(DesiredState local) {
    Roster roster = local.roster();
    for (RosterMember member : roster.members()) {
      Optional<String> ofMember = obstacle(member, local);
      if (ofMember.isPresent()) {
        return ofMember.map(what -> "node %s %s".formatted(member.id(), what));
      }
    }
    Optional<String> hidden = hidden(local);
    if (hidden.isPresent()) {
      return hidden.map(
          name ->
              "log %s was created at runtime, but is also configured in the builder of node %s"
                  .formatted(name, node.id()));
    }
    boolean isCatchingUp = roster.phase() == Roster.Phase.CATCHING_UP;
    boolean hasVoted =
        roster.member(node.id()).filter(own -> own.role() == MemberRole.VOTER).isPresent();
    List<String> late =
        node.logs()
            .replicas()
            .filter(replica -> !(hasVoted && isUnbootstrapped(replica)))
            .filter(
                replica -> {
                  Membership committed = replica.members().committed();
                  return committed == null
                      || (!isCatchingUp
                          && (committed.isJoint()
                              || committed.planVersion() < roster.planVersion()));
                })
            .map(replica -> replica.config().logId())
            .toList();
    if (late.isEmpty()) {
      return Optional.empty();
    }
    String logs = "logs=%s such as %s".formatted(late.size(), late.get(late.size() - 1));
    return Optional.of(
        isCatchingUp
            ? "this node cannot confirm that all logs have bootstrapped: %s".formatted(logs)
            : "each new voter, and a majority of %s, must be up and have caught up: %s"
                .formatted(local.plan().voters(), logs));
  }

  private Optional<String> obstacle(RosterMember member, DesiredState local) {
    boolean mustCatchUp = member.isJoining() && local.roster().phase() == Roster.Phase.CATCHING_UP;
    if (member.id().equals(node.id())) {
      return mustCatchUp && !isReadyToJoin(local)
          ? Optional.of(catchingUp(member.id()))
          : Optional.empty();
    }
    GossipMessage message = gossip.from(member.id()).orElse(null);
    boolean takesPart = member.role() != MemberRole.NONE || member.target() != MemberRole.NONE;
    boolean isNew =
        local.roster().member(node.id()).filter(own -> own.role() == MemberRole.NONE).isPresent();
    // Members that stay must have the same statically configured logs. A new node also compares its
    // logs with those of leaving members, because all old members may be leaving.
    if (message != null
        && (isNew ? takesPart : member.target() != MemberRole.NONE)
        && message.logsHash() != node.builderLogsHash()) {
      return Optional.of(
          "has different logs in its builder than node %s; configure the same logs on both"
              .formatted(node.id()));
    }
    if (mustCatchUp && message == null) {
      return Optional.of(
          "does not respond at %s%s; start it with an empty storage, or cancel the change"
              .formatted(
                  member.address(),
                  node.connection(member.id()).problem().map(why -> " (" + why + ")").orElse("")));
    }
    return mustCatchUp && message != null && message.kind() != GossipMessage.Kind.CAUGHT_UP
        ? Optional.of(catchingUp(member.id()))
        : Optional.empty();
  }

  /**
   * Describes a member that is catching up, including any problem that delays it. The problem is
   * available only for logs that this node leads.
   */
  private String catchingUp(NodeId member) {
    return node.logs()
        .replicas()
        .flatMap(
            replica ->
                replica.status().peers().stream()
                    .filter(peer -> peer.node().equals(member) && peer.connected())
                    .flatMap(peer -> peer.problem().stream())
                    .map(
                        problem ->
                            "is catching up; log %s %s"
                                .formatted(replica.config().logId(), problem)))
        .findFirst()
        .orElse("is catching up");
  }
}
