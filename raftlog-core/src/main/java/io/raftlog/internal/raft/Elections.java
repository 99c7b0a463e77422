package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs elections: pre-votes and votes (§5.2, §5.4.1, thesis §9.6). Owned by the loop thread.
 *
 * <p>A log is bootstrapped by its first election, which needs the votes of all configured members.
 * The members must all have empty storage, or all have imported the same file. Later elections need
 * a majority of the voters, or all of them if that majority includes a {@linkplain VoteTally weak}
 * vote.
 *
 * <p>Bootstrap tolerates delayed messages and changed disks through these rules:
 *
 * <ul>
 *   <li>A replica joins a bootstrapped log only if the leader names the replica's current
 *       incarnation, because a delayed request may come from a log that has since been lost.
 *   <li>A leader that is deposed before it writes its first entry discards the formation id.
 *       Otherwise it could never vote again.
 *   <li>A bootstrap vote counts only from the incarnation that granted the pre-vote, because a
 *       delayed request may reach a disk that was wiped after another bootstrap.
 *   <li>An empty replica stores a formation id only with the first entry, or once that entry is
 *       committed. It would otherwise wait forever if the only disk with the entry were lost.
 *   <li>An empty replica's vote is {@linkplain VoteTally weak} if the candidate has skipped a term
 *       in which a rival bootstrap may have succeeded, unless the candidate knows that its first
 *       entry is committed.
 * </ul>
 *
 * <p>The term and vote must be durable before they are sent (§5.2), and a disk may stall for longer
 * than an election timeout. While a replica is writing them, it neither starts an election nor
 * grants a pre-vote. A pre-candidate still counts late votes for the current term. Starting an
 * election after every timeout, or extending the timeout by the duration of the last write, would
 * delay the election, and would elect no leader when two of three disks are slow.
 */
final class Elections {
  private final RaftState state;

  /**
   * The incarnation (the random id of the storage) of the candidate that this replica last voted
   * for, or null if it has not voted since it started.
   */
  private @Nullable UUID votedForIncarnation;

  /**
   * Whether this replica is a learner that may be blocking an election: a voter with an older log
   * has asked for its vote. The learner then becomes a candidate itself at its next timeout.
   *
   * <p>Without this, elections can deadlock: (1) n1 appends the joint membership that replaces n3
   * by n4, and is partitioned; (2) n2 is elected, sends its first entry only to n4, and fails. Now
   * n3 needs the vote of n1, and n1 needs the vote of n4, but each has an older log than the node
   * it asks. Only n4 can be elected. Because n4 is not a voter, it then transfers leadership to a
   * voter.
   */
  private boolean blocksElection;

  Elections(RaftState state) {
    this.state = state;
  }

  void onElectionTimeout(long nowNanos) {
    state.resetElectionDeadline(nowNanos);
    state.obstacles.onElectionTimeout();
    // Start no election until the current term and vote are durable. Otherwise, on a disk slower
    // than the election timeout, a candidate would keep starting new terms without ever completing
    // one.
    if (!state.isHardStateDurable()) {
      return;
    }
    boolean mayStand =
        state.cluster.mayCampaign()
            || (blocksElection && state.cluster.standing() == Standing.LEARNER);
    blocksElection = false;
    if (!mayStand) {
      if (state.role().leader() != null) {
        // This replica may not become a candidate, so it only forgets the silent leader. The voters
        // will elect another.
        state.becomeFollower(state.term(), null, nowNanos);
      }
      return;
    }
    PreCandidate preCandidate = new PreCandidate(candidacy());
    state.setRole(preCandidate);
    voteForSelf(preCandidate.tally);
    if (isWon(preCandidate.tally)) {
      becomeCandidate(false, nowNanos);
      return;
    }
    PreVoteRequest request =
        new PreVoteRequest(
            state.term() + 1,
            state.log.lastIndex(),
            state.log.lastTerm(),
            membersIfUnbootstrapped());
    for (NodeId peer : state.cluster.otherVoters()) {
      state.outbox.sendNow(peer, request);
    }
  }

  private void voteForSelf(VoteTally tally) {
    tally.grant(state.config.self(), state.config.incarnation(), state.copyCheck.isOlderCopy());
  }

  /**
   * This replica's candidacy in the current term, or null. It stays valid during the pre-vote for
   * the next term.
   */
  private @Nullable Candidate candidacy() {
    return switch (state.role().kind()) {
      case CANDIDATE -> (Candidate) state.role();
      case PRE_CANDIDATE -> ((PreCandidate) state.role()).candidacy;
      case FOLLOWER, LEADER -> null;
    };
  }

  /**
   * Becomes a candidate in the next term. Its vote for itself must be durable before that vote
   * counts, and before the vote requests are sent.
   */
  private void becomeCandidate(boolean transfer, long nowNanos) {
    state.setHardState(state.hardState().inTerm(state.term() + 1).votingFor(state.config.self()));
    VoteTally preVotes = state.role() instanceof PreCandidate pre ? pre.tally : new VoteTally();
    state.setRole(new Candidate(state.changesWriteId(), preVotes));
    state.resetElectionDeadline(nowNanos);
    VoteRequest request =
        new VoteRequest(
            state.term(),
            state.log.lastIndex(),
            state.log.lastTerm(),
            transfer,
            membersIfUnbootstrapped());
    for (NodeId peer : state.cluster.otherVoters()) {
      state.outbox.sendWhenDurable(peer, request);
    }
  }

  void onPersisted(long nowNanos) {
    if (state.role() instanceof Candidate candidate
        && state.writes.isDurable(candidate.ownVoteWriteId)) {
      voteForSelf(candidate.tally);
      leadIfWon(candidate, nowNanos);
    }
  }

  /**
   * Handles a pre-vote request. Besides the usual conditions, a pre-vote for the next term is
   * granted only once this replica's vote in the current term is durable, and has therefore been
   * sent. Otherwise, on a disk slower than the election timeout, each term would end before its
   * votes are durable, and no candidate would ever win.
   */
  void onPreVoteRequest(Envelope envelope, PreVoteRequest request, long nowNanos) {
    state.copyCheck.onCandidateRequest(envelope);
    state.obstacles.onRequest(envelope);
    boolean granted =
        request.term() > state.term()
            && !state.leaderIsAlive(nowNanos)
            && state.isHardStateDurable()
            && isUpToDate(request.lastTerm(), request.lastIndex())
            && mayVoteFor(envelope, request.members(), true);
    if (granted && nowNanos - state.electionDeadlineNanos > 0) {
      // Our election timeout has expired but has not been handled yet. Reset it, because a second
      // candidate would split the vote.
      state.resetElectionDeadline(nowNanos);
    }
    state.outbox.replyNow(envelope, new PreVoteResponse(state.term(), request.term(), granted));
    blocksElection |=
        state.cluster.standing() == Standing.LEARNER
            && state.role().leader() == null
            && state.cluster.recognises(envelope)
            && state.cluster.isVoter(envelope)
            && !isUpToDate(request.lastTerm(), request.lastIndex());
  }

  void onPreVoteResponse(Envelope envelope, PreVoteResponse response, long nowNanos) {
    state.obstacles.onResponse(envelope);
    if (!isCountableVote(envelope)) {
      return;
    }
    boolean isVoter = state.cluster.isVoter(envelope);
    if (isVoter && !response.granted() && response.term() > state.term()) {
      state.becomeFollower(response.term(), null, nowNanos);
      return;
    }
    if (!(state.role() instanceof PreCandidate preCandidate)
        || response.requestTerm() != state.term() + 1
        || (isVoter && !response.granted())) {
      return;
    }
    if (isVoter) {
      preCandidate.tally.grant(
          envelope.from(), envelope.fromIncarnation(), isWeak(envelope, response.requestTerm()));
    } else {
      preCandidate.tally.abstain(envelope.from());
    }
    if (isWon(preCandidate.tally)) {
      becomeCandidateOrWait(nowNanos);
    }
  }

  private void becomeCandidateOrWait(long nowNanos) {
    long wait = state.reluctance.waitNanos(state.term(), nowNanos);
    if (wait == 0) {
      becomeCandidate(false, nowNanos);
    } else {
      state.electionDeadlineNanos =
          nowNanos + wait + state.random.nextLong(state.config.heartbeatNanos());
    }
  }

  void onVoteRequest(Envelope envelope, VoteRequest request, long nowNanos) {
    state.copyCheck.onCandidateRequest(envelope);
    state.obstacles.onRequest(envelope);
    boolean disturbs = request.term() > state.term() && state.leaderIsAlive(nowNanos);
    if (disturbs && !request.transfer()) {
      return;
    }
    boolean upToDate = isUpToDate(request.lastTerm(), request.lastIndex());
    if (request.term() < state.term() || !mayVoteFor(envelope, request.members(), upToDate)) {
      state.outbox.replyWhenDurable(envelope, new VoteResponse(state.term(), false));
      return;
    }
    if (request.term() > state.term()) {
      state.becomeFollower(request.term(), null, nowNanos);
    }
    NodeId votedFor = state.hardState().votedFor();
    boolean granted =
        (votedFor == null ? state.role().leader() == null : votedForThis(envelope, votedFor))
            && upToDate;
    if (granted) {
      if (state.role().kind() == Role.Kind.PRE_CANDIDATE) {
        // End our own pre-vote, so that a late response cannot make us compete with the candidate
        // that we vote for.
        state.becomeFollower(state.term(), null, nowNanos);
      }
      state.setHardState(state.hardState().votingFor(envelope.from()));
      votedForIncarnation = envelope.fromIncarnation();
      state.resetElectionDeadline(nowNanos);
    }
    state.outbox.replyWhenDurable(envelope, new VoteResponse(state.term(), granted));
  }

  /**
   * Whether the sender already has this term's vote, and is only retrying its request. Two
   * incarnations of one node id count as different candidates. The incarnation is not stored with
   * the vote, so after a restart neither receives the vote again.
   */
  private boolean votedForThis(Envelope envelope, NodeId votedFor) {
    return votedFor.equals(envelope.from())
        && envelope.fromIncarnation().equals(votedForIncarnation);
  }

  void onVoteResponse(Envelope envelope, VoteResponse response, long nowNanos) {
    state.obstacles.onResponse(envelope);
    if (!isCountableVote(envelope)) {
      return;
    }
    Candidate candidate = candidacy();
    if (!state.cluster.isVoter(envelope)) {
      if (candidate != null) {
        candidate.tally.abstain(envelope.from());
        leadIfWon(candidate, nowNanos);
      }
      return;
    }
    if (response.term() > state.term()) {
      state.becomeFollower(response.term(), null, nowNanos);
      return;
    }
    if (response.term() < state.term()
        || candidate == null
        || wasWipedDuringBootstrap(envelope, candidate)) {
      return;
    }
    if (response.granted()) {
      candidate.tally.grant(
          envelope.from(), envelope.fromIncarnation(), isWeak(envelope, response.term()));
      leadIfWon(candidate, nowNanos);
    } else {
      candidate.tally.reject(envelope.from(), envelope.fromIncarnation());
      if (candidate == state.role() && candidate.tally.isLost(state.log.membership())) {
        state.becomeFollower(state.term(), null, nowNanos);
      }
    }
  }

  /**
   * Whether a vote in a bootstrap election comes from another incarnation than the pre-vote did.
   * Counting that vote could bootstrap a second log: (1) n2 votes for n3, whose request to n1 is
   * delayed; (2) n1 bootstraps with earlier votes, and commits entries with n2; (3) n1 is wiped,
   * and grants the delayed request.
   */
  private boolean wasWipedDuringBootstrap(Envelope envelope, Candidate candidate) {
    return state.log.membership() == null
        && !candidate.preVotes.isGrantedBy(envelope.from(), envelope.fromIncarnation());
  }

  /** Whether a granted vote or pre-vote counts only in a unanimous election. */
  private boolean isWeak(Envelope response, long electionTerm) {
    return OlderCopyCheck.isFromOlderCopy(response) || mayHaveVotedForRival(response, electionTerm);
  }

  /**
   * Whether the voter is empty, and may have voted for another bootstrap in a term that this log
   * has skipped: (1) n1 bootstraps, and its disk is replaced before another node joins; (2) all
   * nodes bootstrap again, and n1 and n2 commit records; (3) n1's old disk returns, and asks n3,
   * which is still empty.
   *
   * <p>A rival bootstrap needs a term of its own, and a unanimous election shows that no unchanged
   * disk has joined it. Once a majority has joined this log, no later bootstrap can have succeeded.
   */
  private boolean mayHaveVotedForRival(Envelope response, long electionTerm) {
    boolean hasMajorityJoined =
        state.log.previousMembership() != null
            || Math.max(state.commitIndex(), state.snapshotIndex) >= state.log.membershipIndex();
    return !hasMajorityJoined
        && !PeerRecognition.isBootstrapped(response)
        && electionTerm > state.log.lastTerm() + 1;
  }

  void onTimeoutNow(Envelope envelope, TimeoutNow request, long nowNanos) {
    boolean fromLeader =
        request.term() == state.term() && envelope.from().equals(state.role().leader());
    if (fromLeader && state.cluster.standing() == Standing.VOTER) {
      becomeCandidate(true, nowNanos);
      if (request.isNamed()) {
        state.reluctance.onExplicitTransfer(state.term());
      }
    }
  }

  private void leadIfWon(Candidate candidate, long nowNanos) {
    if (state.writes.isDurable(candidate.ownVoteWriteId) && isWon(candidate.tally)) {
      state.becomeLeader(candidate.tally, nowNanos);
    }
  }

  private boolean isWon(VoteTally tally) {
    return tally.isWon(state.log.membership(), state.plan.voters());
  }

  private List<NodeId> membersIfUnbootstrapped() {
    return state.cluster.standing() == Standing.UNBOOTSTRAPPED ? state.plan.voters() : List.of();
  }

  /**
   * Whether a vote or pre-vote response counts. A replica whose log is not bootstrapped counts only
   * responses from replicas that are not bootstrapped either.
   */
  private boolean isCountableVote(Envelope envelope) {
    return state.hardState().isBootstrapped() || !PeerRecognition.isBootstrapped(envelope);
  }

  /**
   * Whether this replica may vote for the sender. If the sender's log is bootstrapped, the sender
   * must know this replica's incarnation, and must be a voter or have an up-to-date log. If the
   * sender's log is not bootstrapped, this replica's log must not be bootstrapped either, and both
   * nodes must have the same configured members.
   *
   * <p>A sender with an up-to-date log need not be a voter in this replica's membership. Requiring
   * that could block elections. With five nodes: (1) n2 restarts with an empty disk and is
   * readmitted while n5 is down; (2) an entry is committed on n1, n2 and n3; (3) n1 and n3 fail.
   * Now only n2 can be elected, and it needs the vote of n5, which does not know of the readmission
   * yet. Whether n2's own vote counts is decided by n2's membership (§6).
   */
  private boolean mayVoteFor(Envelope envelope, List<NodeId> members, boolean upToDate) {
    if (PeerRecognition.isBootstrapped(envelope)) {
      return state.cluster.recognisesOrWarns(envelope)
          && (upToDate || state.cluster.isVoter(envelope));
    }
    if (state.hardState().isBootstrapped() || !state.plan.isSettled()) {
      return false;
    }
    if (!members.equals(state.plan.voters())) {
      state.obstacles.onOtherMembers(envelope.from());
      return false;
    }
    state.obstacles.onSameMembers(envelope.from());
    return true;
  }

  /**
   * Whether the sender's log is at least as up to date as this replica's (§5.4.1): its last term is
   * higher, or the last terms are equal and its log is at least as long.
   */
  private boolean isUpToDate(long lastTerm, long lastIndex) {
    return lastTerm > state.log.lastTerm()
        || (lastTerm == state.log.lastTerm() && lastIndex >= state.log.lastIndex());
  }
}
