package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.DiskReport;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.Lineage;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.raft.Effects.Notice;
import io.raftlog.internal.raft.state.MemberPlan;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages to accept, based on the sender's membership, formation id and incarnation.
 * Owned by the loop thread.
 *
 * <p>A <i>formation id</i> is the random id that a log receives at bootstrap. An <i>incarnation</i>
 * is the random id that a node's storage receives when it is formatted, so it changes when the disk
 * is wiped. The <i>plan</i> lists the members that the cluster wants the log to have.
 */
final class PeerRecognition {
  /**
   * The maximum amount by which a message's term may exceed this replica's term; a message beyond
   * it is dropped. A cluster would need decades of elections to get that far. Accepting any term
   * would be dangerous, because no election is possible after term 2^63 - 1.
   */
  private static final long MAX_TERM_STEP = 1L << 32;

  private final RaftState state;
  private final Member self;
  private @Nullable Membership peersMembership;
  private @Nullable MemberPlan peersPlan;
  private List<NodeId> peers = List.of();

  /** Whether a message from a member has shown that the log is already bootstrapped. */
  boolean hasHeardOfBootstrap;

  PeerRecognition(RaftState state) {
    this.state = state;
    this.self = new Member(state.config.self(), state.config.incarnation());
  }

  Member self() {
    return self;
  }

  Standing standing() {
    Membership membership = state.log.membership();
    if (membership != null) {
      if (membership.contains(self)) {
        return Standing.VOTER;
      }
      return membership.incarnationOf(self.node()).isPresent()
          ? Standing.AWAITING_READMISSION
          : Standing.LEARNER;
    }
    return state.hardState().isBootstrapped()
        ? Standing.AWAITING_READMISSION
        : Standing.UNBOOTSTRAPPED;
  }

  /**
   * Whether this replica may become a candidate. A voter that is being removed may do so until its
   * removal is committed (thesis §4.2.2). Otherwise no leader could be elected in this case: (1) n1
   * appends the membership that contains only n2, and restarts before n2 receives it; (2) n2 needs
   * the vote of n1, whose log is longer.
   */
  boolean mayCampaign() {
    return switch (standing()) {
      case VOTER -> true;
      case AWAITING_READMISSION -> false;
      case UNBOOTSTRAPPED -> state.plan.isSettled() && state.plan.voters().contains(self.node());
      case LEARNER -> {
        Membership previous = state.log.previousMembership();
        yield previous != null
            && previous.contains(self)
            && state.commitIndex() < state.log.membershipIndex();
      }
    };
  }

  /**
   * Whether the sender's log was bootstrapped separately, or imported from a different file. An
   * empty replica may join any bootstrapped log, but does not help to bootstrap an imported log.
   */
  boolean isForeign(Envelope envelope) {
    UUID own = state.hardState().formation();
    UUID other = envelope.formation();
    if (Envelope.isBootstrapped(own) && Envelope.isBootstrapped(other)) {
      return !own.equals(other);
    }
    boolean emptyJoins =
        (own.equals(Envelope.UNBOOTSTRAPPED) && Envelope.isBootstrapped(other))
            || (other.equals(Envelope.UNBOOTSTRAPPED) && Envelope.isBootstrapped(own));
    return !emptyJoins && own.getMostSignificantBits() != other.getMostSignificantBits();
  }

  /**
   * Whether a message may be processed. A message that fails this check is ignored entirely,
   * including its term.
   *
   * <ul>
   *   <li>The sender must be a member.
   *   <li>A sender without a formation id may send only pre-vote and vote messages, and append
   *       responses.
   *   <li>Responses to pre-vote and vote requests must be addressed to this incarnation. Otherwise,
   *       if two nodes run under one id, one of them on an old copy of the disk, one could be
   *       elected with votes meant for the other.
   * </ul>
   */
  boolean admits(Envelope envelope) {
    boolean believable = envelope.message().term() - state.term() <= MAX_TERM_STEP;
    if (!believable || !peers().contains(envelope.from())) {
      return false;
    }
    hasHeardOfBootstrap |= isBootstrapped(envelope);
    return switch (envelope.message().kind()) {
      case PRE_VOTE_REQUEST, VOTE_REQUEST, APPEND_RESPONSE -> true;
      case PRE_VOTE_RESPONSE, VOTE_RESPONSE -> recognises(envelope);
      default -> isBootstrapped(envelope);
    };
  }

  static boolean isBootstrapped(Envelope envelope) {
    return Envelope.isBootstrapped(envelope.formation());
  }

  /**
   * Whether the sender's incarnation is a voter. A replica that has no membership yet cannot tell,
   * and returns true. That is safe because other checks then ensure that the sender knows this
   * replica's incarnation, or that neither log is bootstrapped.
   */
  boolean isVoter(Envelope envelope) {
    Membership membership = state.log.membership();
    return membership == null
        || membership.contains(new Member(envelope.from(), envelope.fromIncarnation()));
  }

  /** Whether the message is addressed to this incarnation: {@link Envelope#toIncarnation}. */
  boolean recognises(Envelope envelope) {
    return envelope.toIncarnation().equals(self.incarnation());
  }

  /**
   * Like {@link #recognises}, but also warns the operator if the request is for another incarnation
   * and this replica has lost its vote.
   */
  boolean recognisesOrWarns(Envelope envelope) {
    if (!recognises(envelope) && hasLostItsVote()) {
      state.outbox.notice(Notice.Kind.AWAITING_READMISSION, envelope.from());
    }
    return recognises(envelope);
  }

  /**
   * Warns the operator if this replica has lost its vote in the current membership, which may just
   * have arrived from {@code peer}.
   */
  void noticeUnlessVoter(NodeId peer) {
    if (state.log.membership() != null && hasLostItsVote()) {
      state.outbox.notice(Notice.Kind.AWAITING_READMISSION, peer);
    }
  }

  private boolean hasLostItsVote() {
    return standing() != Standing.VOTER
        && standing() != Standing.LEARNER
        && state.plan.voters().contains(self.node());
  }

  Envelope envelope(NodeId to, RaftMessage message) {
    return envelope(to, incarnationOf(to), message);
  }

  /** The incarnation under which a node votes, or {@link Envelope#NO_INCARNATION}. */
  UUID incarnationOf(NodeId node) {
    Membership membership = state.log.membership();
    return membership == null
        ? Envelope.NO_INCARNATION
        : membership.incarnationOf(node).orElse(Envelope.NO_INCARNATION);
  }

  /** Addresses a response to the incarnation that sent the request. */
  Envelope reply(Envelope request, RaftMessage message) {
    return envelope(request.from(), request.fromIncarnation(), message);
  }

  Envelope envelope(NodeId to, UUID toIncarnation, RaftMessage message) {
    return new Envelope(
        self.node(),
        to,
        state.hardState().formation(),
        self.incarnation(),
        toIncarnation,
        message,
        0,
        DiskReport.NONE,
        state.copyCheck.indexFor(message.kind()),
        Lineage.NONE);
  }

  /**
   * The other nodes of the current membership and of the plan, sorted. Returns the same list
   * instance until the membership or the plan changes.
   */
  // Comparing by identity is enough, because a false mismatch only recomputes the cached list.
  @SuppressWarnings("ReferenceEquality")
  List<NodeId> peers() {
    Membership membership = state.log.membership();
    if (membership != peersMembership || state.plan != peersPlan) {
      peersMembership = membership;
      peersPlan = state.plan;
      Set<NodeId> nodes = otherVoters();
      if (state.plan.isAgreed()) {
        nodes.addAll(state.plan.voters());
        nodes.addAll(state.plan.learners());
        nodes.remove(self.node());
      }
      peers = List.copyOf(nodes);
    }
    return peers;
  }

  /**
   * How many voters, not counting {@code without}, come before this node in the order of their ids.
   */
  long peersBeforeSelf(NodeId without) {
    return otherVoters().stream()
        .filter(peer -> !peer.equals(without) && peer.compareTo(self.node()) < 0)
        .count();
  }

  /** The other voters of the current membership, or of the plan if there is no membership yet. */
  Set<NodeId> otherVoters() {
    Membership membership = state.log.membership();
    Set<NodeId> nodes = new TreeSet<>();
    if (membership == null) {
      nodes.addAll(state.plan.voters());
    } else {
      membership.voters().forEach(m -> nodes.add(m.node()));
      membership.outgoing().forEach(m -> nodes.add(m.node()));
    }
    nodes.remove(self.node());
    return nodes;
  }
}
