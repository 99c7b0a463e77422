package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.state.MemberPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a leader's next membership: it completes a joint consensus, restores the vote of a member
 * whose disk was wiped, raises the producer table's limits, or moves towards the <i>plan</i>, the
 * voters that the cluster wants all logs to have (§6, {@link MemberPlan}). Owned by the loop
 * thread.
 *
 * <p>A leader that is no longer a voter transfers its leadership. So does a joining or leaving node
 * that was elected because no other replica was sufficiently up to date.
 */
final class MembershipChanges {
  private final RaftState state;
  private final Leader leader;

  /**
   * The newest plan version seen by {@link #tick}. {@link #planRequestId} is the id of the last
   * append request sent before that version was seen.
   */
  private long planVersion;

  private long planRequestId;
  private long nowNanos;

  /**
   * The index that a follower must reach to count as caught up: the commit index at the start of
   * the current catch-up round. A round lasts one election timeout.
   */
  private long roundCommitIndex = Long.MAX_VALUE;

  private long roundBeganNanos;

  MembershipChanges(RaftState state, Leader leader, long nowNanos) {
    this.state = state;
    this.leader = leader;
    this.roundBeganNanos = nowNanos;
  }

  /**
   * Sets {@link #roundCommitIndex} to the commit index, at most once per election timeout. Call
   * this only after an entry of this term is committed.
   */
  void recordCommitIndex(long now) {
    if (now - roundBeganNanos >= state.config.electionTimeoutNanos()) {
      roundBeganNanos = now;
      roundCommitIndex = state.commitIndex();
    }
  }

  /**
   * Whether a follower is at most an election timeout behind (thesis §4.2.1). A heartbeat interval
   * would be too strict: under load, a follower is always a round trip behind, and on a
   * high-latency link a round trip may exceed the heartbeat interval.
   */
  private boolean hasCaughtUp(FollowerProgress p) {
    return p.isCaughtUp() || p.matchIndex() >= roundCommitIndex;
  }

  void tick(long now) {
    nowNanos = now;
    if (planVersion != state.plan.version()) {
      planVersion = state.plan.version();
      planRequestId = leader.lastRequestId;
    }
  }

  /**
   * The membership to propose now, or null. The last change, and an entry of this term, must be
   * committed first.
   */
  @Nullable Membership next() {
    Membership membership = state.log.membership();
    long settledIndex = Math.max(leader.firstIndex, state.log.membershipIndex());
    if (membership == null || state.commitIndex() < settledIndex) {
      return null;
    }
    if (membership.isJoint()) {
      return membership.settled();
    }
    if (membership.planVersion() == MemberPlan.FOUNDING) {
      // This membership defines the initial voters of the catalog, the internal log that stores the
      // cluster's metadata. Every node must bootstrap the catalog with exactly these voters, so do
      // not change them until the catalog exists and has supplied a plan.
      return state.plan.isAgreed() ? membership.withPlanVersion(MemberPlan.FIRST_AGREED) : null;
    }
    LogSettings raised = membership.settings().raisedTo(state.minSettings);
    if (!raised.equals(membership.settings())) {
      return new Membership(membership.voters(), List.of(), raised, membership.planVersion());
    }
    for (FollowerProgress p : leader.tracker.followers()) {
      if (!membership.contains(p.member())
          && hasCaughtUp(p)
          && membership.incarnationOf(p.node()).isPresent()) {
        return membership.readmitting(p.node(), p.member().incarnation());
      }
    }
    boolean isDue = planVersion == state.plan.version() && planVersion > membership.planVersion();
    return isDue && state.cluster.standing() == Standing.VOTER ? planned(membership) : null;
  }

  /**
   * Returns the next membership on the way to the plan. Returns null while any new voter, or a
   * majority of the planned voters, is not ready to commit it.
   */
  private @Nullable Membership planned(Membership membership) {
    if (membership.voterIds().equals(state.plan.voters())) {
      return membership.withPlanVersion(
          // The voters already match the plan. Record its version anyway, so that a leader with an
          // older plan cannot change them.
          planVersion);
    }
    List<Member> next = new ArrayList<>();
    for (NodeId node : state.plan.voters()) {
      Optional<UUID> voting = membership.incarnationOf(node);
      FollowerProgress p = leader.tracker.of(node);
      if (voting.isPresent()) {
        next.add(new Member(node, voting.get()));
      } else if (p != null && isReadyToVote(p.member())) {
        next.add(p.member());
      } else {
        return null;
      }
    }
    long able = next.stream().filter(this::isReadyToVote).count();
    return able > next.size() / 2 ? membership.changingTo(next).withPlanVersion(planVersion) : null;
  }

  /**
   * Whether a member is ready to vote in the planned membership. It must have caught up, and must
   * have responded recently to a request that was sent after this leader learned of the plan.
   */
  private boolean isReadyToVote(Member member) {
    FollowerProgress p = leader.tracker.of(member.node());
    if (p == null) {
      return member.equals(state.cluster.self());
    }
    return p.member().equals(member)
        && hasCaughtUp(p)
        && !p.isPaused()
        && p.matchIndex() >= leader.firstIndex
        && p.ackedRequestId() > planRequestId
        && nowNanos - p.lastContactNanos() < state.config.electionTimeoutNanos();
  }
}
