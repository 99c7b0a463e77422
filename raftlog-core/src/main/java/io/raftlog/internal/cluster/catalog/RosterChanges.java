package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.Roster.Phase;
import io.raftlog.internal.format.entry.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Computes the member list ({@link Roster}) that results from one catalog command. Each method
 * returns the old roster if nothing changes.
 */
final class RosterChanges {
  /** The maximum number of former members that a roster remembers. */
  private static final int MAX_FORMER = 64;

  private final Roster old;
  private final long revision;
  private final Map<NodeId, RosterMember> members = new TreeMap<>();
  private final List<RosterMember> former;

  RosterChanges(Roster old, long revision) {
    this.old = old;
    this.revision = revision;
    this.former = new ArrayList<>(old.former());
    old.members().forEach(member -> members.put(member.id(), member));
  }

  /**
   * Begins a membership change. The change may replace a cancelled change that is still reverting,
   * since the revert may be stuck waiting for a lost node.
   */
  Roster begin(List<Assignment> change) {
    change.forEach(this::assign);
    if (old.leadsTo(change)) {
      return old;
    }
    if (old.phase() == Phase.CATCHING_UP || old.phase() == Phase.SWITCHING) {
      throw new Rejection(
          Decision.Kind.CONFLICT,
          "another membership change is in progress; wait for it, or cancel it: %s".formatted(old));
    }
    if (members.values().stream().noneMatch(member -> member.target() == MemberRole.VOTER)) {
      throw Rejection.invalid("the cluster would have no voter; add another node first");
    }
    if (members.size() > Membership.MAX_VOTERS) {
      throw Rejection.invalid(
          "the limit of %s members is reached; remove a member first"
              .formatted(Membership.MAX_VOTERS));
    }
    return in(old.phase() == Phase.SETTLED ? Phase.CATCHING_UP : Phase.SWITCHING);
  }

  private void assign(Assignment wanted) {
    NodeId id = wanted.id();
    RosterMember member = members.get(id);
    boolean isRemoval = wanted.role() == MemberRole.NONE;
    if (member != null) {
      if (!isRemoval && !member.address().equals(wanted.address())) {
        throw Rejection.invalid(
            "node %s is already a member at %s; to change its address, call replace with the same id twice"
                .formatted(id, member.address()));
      }
      members.put(id, member.with(member.role(), wanted.role()));
    } else if (!isRemoval) {
      checkFree(wanted.address());
      members.put(
          id,
          new RosterMember(
              id, wanted.address(), RosterMember.UNKNOWN, MemberRole.NONE, wanted.role()));
    } else if (old.formerMember(id).isEmpty()) {
      throw noMember(id);
    }
  }

  private void checkFree(String address) {
    List<NodeId> holders = old.ids(member -> member.address().equals(address));
    if (!holders.isEmpty()) {
      throw Rejection.invalid(
          "member %s already has the address %s; use another address, or remove that member first"
              .formatted(holders.get(0), address));
    }
  }

  private Rejection noMember(NodeId id) {
    return Rejection.invalid("node %s is not a member: %s".formatted(id, old));
  }

  /**
   * Ends the current phase, if the command's sender based its decision on the current revision of
   * the roster.
   */
  Roster advance(long seenRevision) {
    if (seenRevision != old.revision() || old.phase() == Phase.SETTLED) {
      return old;
    }
    return old.phase() == Phase.CATCHING_UP ? in(Phase.SWITCHING) : settle();
  }

  Roster cancel() {
    members.replaceAll((id, member) -> member.with(member.role(), member.role()));
    return switch (old.phase()) {
      case SETTLED, REVERTING -> old;
      case CATCHING_UP -> settle();
      case SWITCHING -> in(Phase.REVERTING);
    };
  }

  Roster move(NodeId id, String address) {
    RosterMember member = old.member(id).orElseThrow(() -> noMember(id));
    if (member.address().equals(address)) {
      return old;
    }
    checkFree(address);
    former.add(member);
    members.put(
        id, new RosterMember(id, address, member.incarnation(), member.role(), member.target()));
    return in(old.phase());
  }

  Roster identify(NodeId id, UUID incarnation) {
    RosterMember member = old.member(id).orElseThrow(() -> noMember(id));
    members.put(
        id, new RosterMember(id, member.address(), incarnation, member.role(), member.target()));
    return in(old.phase());
  }

  private Roster settle() {
    members.replaceAll((id, member) -> member.with(member.target(), member.target()));
    List<RosterMember> removed = members.values().stream().filter(RosterMember::isLeaving).toList();
    former.addAll(removed);
    members.values().removeAll(removed);
    return in(Phase.SETTLED);
  }

  private Roster in(Phase phase) {
    Roster next = in(phase, old.planVersion());
    return next.voters().equals(old.voters()) ? next : in(phase, old.planVersion() + 1);
  }

  private Roster in(Phase phase, long planVersion) {
    List<RosterMember> kept =
        former.stream().skip(Math.max(0, former.size() - MAX_FORMER)).toList();
    return new Roster(
        old.origin(), revision, planVersion, phase, List.copyOf(members.values()), kept);
  }
}
