package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.core.state.MemberPlan;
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
 * The members of a cluster, and the change that is under way. {@link RosterChanges} has the
 * transitions.
 *
 * @param origin the formation id of the catalog's log
 * @param revision the catalog's revision that made this roster; 0 for a node's configured members
 * @param planVersion see {@link MemberPlan#version}
 * @param seats sorted by id
 * @param former the last seats that were removed or had another address, oldest first
 */
public record Roster(
    UUID origin,
    long revision,
    long planVersion,
    Phase phase,
    List<Seat> seats,
    List<Seat> former) {
  /** The steps of a change. The names are stored. */
  public enum Phase {
    SETTLED,
    /** New nodes get entries. The voters are still the old ones. */
    CATCHING_UP,
    /** Each log changes its voters. */
    SWITCHING,
    /** The change was cancelled, and each log returns to the old voters. */
    REVERTING
  }

  /** The roster of a node that knows only its configuration. */
  public static Roster configured(Map<NodeId, String> addresses) {
    List<Seat> seats = new ArrayList<>();
    new TreeMap<>(addresses)
        .forEach(
            (id, address) ->
                seats.add(new Seat(id, address, Seat.UNKNOWN, MemberRole.VOTER, MemberRole.VOTER)));
    return new Roster(Seat.UNKNOWN, 0, 0, Phase.SETTLED, List.copyOf(seats), List.of());
  }

  public boolean isAgreed() {
    return revision > 0;
  }

  public Optional<Seat> seat(NodeId id) {
    return seats.stream().filter(seat -> seat.id().equals(id)).findFirst();
  }

  /** The last seat that a node has lost. */
  public Optional<Seat> formerSeat(NodeId id) {
    return former.stream().filter(seat -> seat.id().equals(id)).reduce((older, newer) -> newer);
  }

  /** The seat from which an incarnation was removed, even if another one has its id now. */
  public Optional<Seat> lostSeat(NodeId id, UUID incarnation) {
    Predicate<Seat> isIts = seat -> seat.id().equals(id) && seat.incarnation().equals(incarnation);
    return incarnation.equals(Seat.UNKNOWN) || seats.stream().anyMatch(isIts)
        ? Optional.empty()
        : former.stream().filter(isIts).reduce((older, newer) -> newer);
  }

  public List<NodeId> ids(Predicate<Seat> which) {
    return seats.stream().filter(which).map(Seat::id).toList();
  }

  List<NodeId> voters() {
    return ids(
        seat -> (phase == Phase.CATCHING_UP ? seat.role() : seat.target()) == MemberRole.VOTER);
  }

  /** The plan for each log, with further nodes that get entries. */
  public MemberPlan plan(Collection<NodeId> guests) {
    List<NodeId> voters = voters();
    List<NodeId> learners = new ArrayList<>(guests);
    learners.addAll(ids(seat -> !voters.contains(seat.id())));
    return new MemberPlan(planVersion, voters, learners, phase == Phase.SETTLED);
  }

  /** Whether the nodes have these roles when the change that is under way is done. */
  public boolean leadsTo(List<Assignment> change) {
    return change.stream()
        .allMatch(
            wanted -> seat(wanted.id()).map(Seat::target).orElse(MemberRole.NONE) == wanted.role());
  }

  /** Whether the nodes have these roles in every log. */
  public boolean has(List<Assignment> change) {
    return leadsTo(change)
        && (phase == Phase.SETTLED || phase == Phase.CATCHING_UP)
        && change.stream()
            .flatMap(wanted -> seat(wanted.id()).stream())
            .allMatch(seat -> seat.role() == seat.target());
  }

  public void write(DataOutputStream out) throws IOException {
    Fields.writeUuid(origin, out);
    out.writeLong(revision);
    out.writeLong(planVersion);
    out.writeUTF(phase.name());
    Fields.writeList(seats, Seat::write, out);
    Fields.writeList(former, Seat::write, out);
  }

  public static Roster read(DataInputStream in) throws IOException {
    return new Roster(
        Fields.readUuid(in),
        in.readLong(),
        in.readLong(),
        Phase.valueOf(in.readUTF()),
        Fields.readList(in, Seat::read),
        Fields.readList(in, Seat::read));
  }

  @Override
  public String toString() {
    return "voters="
        + ids(seat -> seat.role() == MemberRole.VOTER)
        + " learners="
        + ids(seat -> seat.role() == MemberRole.LEARNER)
        + (phase == Phase.SETTLED
            ? ""
            : " phase="
                + phase
                + " joining="
                + ids(Seat::isJoining)
                + " leaving="
                + ids(Seat::isLeaving));
  }
}
