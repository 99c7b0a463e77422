package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.raft.state.MemberPlan;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The members of a cluster, and the membership change that is in progress. {@link RosterChanges}
 * computes the next roster for each command.
 *
 * @param origin identifies the cluster: the unique id that the catalog's log received at bootstrap
 * @param revision the catalog revision that produced this roster, or 0 if the roster comes from a
 *     node's configuration
 * @param planVersion see {@link MemberPlan#version}
 * @param members the current members, sorted by id
 * @param former the previous entries of the members that were most recently removed or changed
 *     their address, oldest first
 */
public record Roster(
    UUID origin,
    long revision,
    long planVersion,
    Phase phase,
    List<RosterMember> members,
    List<RosterMember> former) {
  /** The phases of a membership change. Their names are stored, so they must not change. */
  public enum Phase {
    SETTLED,
    /** New nodes receive entries as learners. The voters have not changed yet. */
    CATCHING_UP,
    /** Each log changes its voters. */
    SWITCHING,
    /** The change was cancelled, and each log returns to the old voters. */
    REVERTING
  }

  /** The roster of a node that knows only its configuration. */
  public static Roster configured(Map<NodeId, String> addresses) {
    List<RosterMember> members = new ArrayList<>();
    new TreeMap<>(addresses)
        .forEach(
            (id, address) ->
                members.add(
                    new RosterMember(
                        id, address, RosterMember.UNKNOWN, MemberRole.VOTER, MemberRole.VOTER)));
    return new Roster(RosterMember.UNKNOWN, 0, 0, Phase.SETTLED, List.copyOf(members), List.of());
  }

  public boolean isAgreed() {
    return revision > 0;
  }

  public Optional<RosterMember> member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /** Returns a node as it was listed before its latest removal or address change. */
  public Optional<RosterMember> formerMember(NodeId id) {
    return former.stream().filter(member -> member.id().equals(id)).reduce((older, newer) -> newer);
  }

  /**
   * Returns the removed member with this id and incarnation, even if a new member has since reused
   * the id.
   */
  public Optional<RosterMember> lostMember(NodeId id, UUID incarnation) {
    Predicate<RosterMember> isIts =
        member -> member.id().equals(id) && member.incarnation().equals(incarnation);
    return incarnation.equals(RosterMember.UNKNOWN) || members.stream().anyMatch(isIts)
        ? Optional.empty()
        : former.stream().filter(isIts).reduce((older, newer) -> newer);
  }

  public List<NodeId> ids(Predicate<RosterMember> which) {
    return members.stream().filter(which).map(RosterMember::id).toList();
  }

  List<NodeId> voters() {
    return ids(
        member ->
            (phase == Phase.CATCHING_UP ? member.role() : member.target()) == MemberRole.VOTER);
  }

  /**
   * Returns the voters and learners that every log should have, with {@code extraLearners} added to
   * the learners.
   */
  public MemberPlan plan(Collection<NodeId> extraLearners) {
    List<NodeId> voters = voters();
    List<NodeId> learners = new ArrayList<>(extraLearners);
    learners.addAll(ids(member -> !voters.contains(member.id())));
    return new MemberPlan(planVersion, voters, learners, phase == Phase.SETTLED);
  }

  /** Whether the nodes will have these roles when the current change is done. */
  public boolean leadsTo(List<Assignment> change) {
    return change.stream()
        .allMatch(
            wanted ->
                member(wanted.id()).map(RosterMember::target).orElse(MemberRole.NONE)
                    == wanted.role());
  }

  /** Whether the nodes have these roles in every log. */
  public boolean has(List<Assignment> change) {
    return leadsTo(change)
        && (phase == Phase.SETTLED || phase == Phase.CATCHING_UP)
        && change.stream()
            .flatMap(wanted -> member(wanted.id()).stream())
            .allMatch(member -> member.role() == member.target());
  }

  public void write(DataOutputStream out) throws IOException {
    Fields.writeUuid(origin, out);
    out.writeLong(revision);
    out.writeLong(planVersion);
    out.writeUTF(phase.name());
    Fields.writeList(members, RosterMember::write, out);
    Fields.writeList(former, RosterMember::write, out);
  }

  public static Roster read(DataInputStream in) throws IOException {
    return new Roster(
        Fields.readUuid(in),
        in.readLong(),
        in.readLong(),
        Phase.valueOf(in.readUTF()),
        Fields.readList(in, RosterMember::read),
        Fields.readList(in, RosterMember::read));
  }

  @Override
  public String toString() {
    return "voters="
        + ids(member -> member.role() == MemberRole.VOTER)
        + " learners="
        + ids(member -> member.role() == MemberRole.LEARNER)
        + (phase == Phase.SETTLED
            ? ""
            : " phase="
                + phase
                + " joining="
                + ids(RosterMember::isJoining)
                + " leaving="
                + ids(RosterMember::isLeaving));
  }
}
