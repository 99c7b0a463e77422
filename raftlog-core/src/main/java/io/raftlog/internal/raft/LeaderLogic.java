package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.raft.FollowerProgress.Mode;
import io.raftlog.internal.raft.state.Invariants;
import io.raftlog.internal.raft.state.TailSizes;
import io.raftlog.internal.raft.state.WantedControl;
import io.raftlog.internal.support.Nanos;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the leader: replicates, commits, confirms its leadership for reads, transfers leadership,
 * and steps down without a quorum (§5.3, §5.4, thesis §3.10, §6.2, §6.4). Owned by the loop thread.
 *
 * <p>A diverged follower receives no entries until the logs match. The leader searches for the last
 * common entry with empty requests, one term at a time. This costs an extra round trip, but each
 * missing entry is sent only once.
 *
 * <p>On a slow link, a batch may take longer than an election timeout to arrive. Each heartbeat is
 * therefore sent ahead of the queued entries, in a form that the follower always accepts. A second
 * heartbeat follows the entries, because only that heartbeat reveals whether they were lost.
 *
 * <p>Retries must not flood a slow link. The backoff before resending a probe doubles up to eight
 * election timeouts, and each resent probe is a quarter of the previous size, down to 1/64. A
 * follower that does not respond to heartbeats is considered down rather than slow, and is probed
 * at the normal rate. When a lost request causes a series of rejections, the leader acts only on
 * the first.
 *
 * <p>A fixed backoff, acting on every rejection, and full-size probes would each resend data that
 * is still in transit. Even so, a slow link may carry the payload several times until the backoff
 * has grown, and whatever the transport has already queued for a peer is still sent after a leader
 * change.
 */
final class LeaderLogic {
  /**
   * A request counts as small if it is below the maximum request size divided by this number. Small
   * requests may be delayed, to batch more entries.
   */
  private static final int SMALL_REQUEST_DIVISOR = 16;

  private final RaftState state;
  private final Leader leader;
  private final PromptFollowers prompt;

  /** The log's first membership, if this leader won the bootstrap election; otherwise null. */
  private final @Nullable Membership firstMembership;

  LeaderLogic(RaftState state, Leader leader, VoteTally tally) {
    this.state = state;
    this.leader = leader;
    this.prompt = new PromptFollowers(state, leader.tracker);
    this.firstMembership =
        state.log.membership() == null
            ? new Membership(
                tally.members(),
                List.of(),
                state.config.settings(),
                state.plan.isAgreed() ? state.plan.version() : 0)
            : null;
  }

  /**
   * Returns the no-op or membership entry that must be proposed next, if any. A leader begins its
   * term with such an entry, because it may commit only entries of its own term by counting
   * replicas (§5.4.2). Membership changes wait during a transfer, because a target that lacks an
   * entry would depose this leader and then lose the election.
   */
  Optional<WantedControl> wantedControl() {
    if (leader.firstIndex == 0) {
      return Optional.of(new WantedControl(firstMembership));
    }
    if (leader.transferTarget != null) {
      return Optional.empty();
    }
    return Optional.ofNullable(leader.changes.next()).map(WantedControl::new);
  }

  boolean hasCapacity(long bytesForOthers) {
    long limitBytes = state.config.maxUncommittedBytes() - bytesForOthers;
    return leader.firstIndex > 0
        && leader.transferTarget == null
        && state.log.sizes().bytesAfter(state.commitIndex()) < limitBytes
        && !leader.lag.isFull();
  }

  /** Sends each follower the entries, heartbeats and commit indexes that are due. */
  void flush(long nowNanos) {
    if (isBootstrapping()) {
      return;
    }
    prompt.observe(nowNanos);
    boolean newRound = leader.reads.wantsRound() && ownTermCommitted();
    if (newRound) {
      leader.reads.startRound(leader.lastRequestId + 1, state.commitIndex());
    }
    for (FollowerProgress p : leader.tracker.followers()) {
      sendDueRequests(p, newRound || p.hasNewRead(), nowNanos);
      p.onDueRequestsSent();
    }
    if (nowNanos - leader.catchUpMeasuredNanos >= state.config.heartbeatNanos()) {
      leader.catchUpMeasuredNanos = nowNanos;
      for (FollowerProgress p : leader.tracker.followers()) {
        p.measureCatchUp(state.commitIndex());
        p.measureSettling(
            leader.hasHeard(p.node(), nowNanos - state.config.electionTimeoutNanos()));
      }
    }
    if (ownTermCommitted()) {
      leader.changes.recordCommitIndex(nowNanos);
    }
    confirmReads();
  }

  private void sendDueRequests(FollowerProgress p, boolean isForRead, long nowNanos) {
    boolean sent = sendEntries(p, isForRead, nowNanos);
    boolean hasEntriesInFlight = p.hasEntriesInFlight();
    if (hasEntriesInFlight && (isForRead || isHeartbeatDue(p.lastUnqueuedNanos(), nowNanos))) {
      sendPriorityHeartbeat(p, nowNanos);
    }
    boolean heartbeatDue = isHeartbeatDue(p.lastSentNanos(), nowNanos);
    // The follower can apply a committed entry before its own disk has it, so pipelined entries
    // count as received even before they are acknowledged.
    long received = p.mode() == Mode.REPLICATE ? p.nextIndex() - 1 : p.matchIndex();
    boolean commitOwed =
        (p.awaitsCommit() || p.hasNewRead())
            && p.sentCommitIndex() < Math.min(state.commitIndex(), received);
    boolean needsResponse = (isForRead && !hasEntriesInFlight) || heartbeatDue;
    if (!sent && (needsResponse || commitOwed)) {
      long prev = p.nextIndex() - 1;
      AppendRequest request = requestAfter(p, prev, isDeferrable(p, nowNanos));
      // On a busy log, send a commit notice that needs no response, because the response to the
      // next entries follows soon.
      boolean isNotice = !needsResponse && prompt.isBusy() && p.mode() == Mode.REPLICATE;
      send(p, isNotice ? request.asCommitNotice() : request, prev, 0, nowNanos);
    }
  }

  private boolean isHeartbeatDue(long lastNanos, long nowNanos) {
    return nowNanos - state.config.nextHeartbeatNanos(lastNanos) >= 0;
  }

  /**
   * Whether a heartbeat to this follower is <i>deferrable</i>, so that it need not wake the
   * follower. That is the case if the follower has all entries and knows that they are committed,
   * and no read waits for its response. Heartbeats to a silent follower are not deferrable, because
   * it may have restarted and be looking for its leader.
   */
  private boolean isDeferrable(FollowerProgress p, long nowNanos) {
    return p.matchIndex() == state.log.lastIndex()
        && p.sentCommitIndex() == state.log.lastIndex()
        && leader.reads.isEmpty()
        && nowNanos - p.lastContactNanos() <= 2 * state.config.heartbeatNanos();
  }

  /**
   * Whether this leader is bootstrapping the log, and the first membership is not durable here yet.
   * Until then it sends no append requests. Otherwise a crash could make it forget the log's new
   * random id (its formation id) after a follower has stored that id.
   */
  private boolean isBootstrapping() {
    long first = leader.firstIndex;
    return firstMembership != null && (first == 0 || state.writes.durableIndex() < first);
  }

  private boolean sendEntries(FollowerProgress p, boolean needsResponse, long nowNanos) {
    TailSizes sizes = state.log.sizes();
    if (p.nextIndex() <= state.log.baseIndex()) {
      p.probeFrom(state.log.baseIndex() + 1);
    }
    if (p.mode() == Mode.SNAPSHOT || p.mode() == Mode.SEARCH || p.isPaused()) {
      return false;
    }
    p.chooseMode(state.config, sizes.fromIndex(), nowNanos);
    if (p.mode() == Mode.PROBE) {
      return probe(p, nowNanos);
    }
    if (p.mode() == Mode.STREAM) {
      return stream(p, nowNanos);
    }
    if (!needsResponse && isSpare(p)) {
      return maybeSendCommitted(p, nowNanos);
    }
    if (shouldLinger(p)) {
      return false;
    }
    boolean sent = false;
    while (p.nextIndex() <= state.log.lastIndex() && p.hasWindow(state.config)) {
      long from = p.nextIndex();
      long to = lastFitting(from, state.config.maxAppendBytes());
      p.sent(to, sizes.between(from, to), nowNanos);
      send(p, requestAfter(p, from - 1, false), to, 0, nowNanos);
      sent = true;
    }
    return sent;
  }

  /**
   * Whether to delay a small request in order to batch more entries. The delay ends when the
   * previously sent entries are acknowledged by this follower, committed, or durable on the leader.
   * Waiting costs little, because the leader cannot write the new entries to its own disk until its
   * current write finishes.
   */
  private boolean shouldLinger(FollowerProgress p) {
    long lastSent = p.nextIndex() - 1;
    return p.hasEntriesInFlight()
        && lastSent > Math.max(state.writes.durableIndex(), state.commitIndex())
        && areEntriesSmallAfter(lastSent);
  }

  private boolean areEntriesSmallAfter(long index) {
    return state.log.sizes().bytesAfter(index)
        < state.config.maxAppendBytes() / SMALL_REQUEST_DIVISOR;
  }

  /**
   * Whether this follower is <i>spare</i>: the other members can commit the next entries without
   * it, so the leader sends them only after the commit (see {@link PromptFollowers}). Those
   * requests get no response, so their entries stay in flight. Returns false once half of the
   * in-flight window is used, so that the next request asks for an acknowledgement.
   */
  private boolean isSpare(FollowerProgress p) {
    return prompt.isSpare(p)
        && leader.transferTarget == null
        && p.hasHalfWindow(state.config)
        && areEntriesSmallAfter(p.nextIndex() - 1);
  }

  private boolean maybeSendCommitted(FollowerProgress p, long nowNanos) {
    if (!prompt.areEntriesDue(p, nowNanos)) {
      return false;
    }
    long from = p.nextIndex();
    long to = state.commitIndex();
    p.sent(to, state.log.sizes().between(from, to), nowNanos);
    send(p, requestAfter(p, from - 1, false).asCommitNotice(), to, 0, nowNanos);
    return true;
  }

  private boolean probe(FollowerProgress p, long nowNanos) {
    long timeoutNanos = state.config.electionTimeoutNanos();
    long from = p.nextIndex();
    if (from > state.log.lastIndex() || p.awaitsProbe(nowNanos, timeoutNanos)) {
      return false;
    }
    boolean isInMemory = from >= state.log.sizes().fromIndex();
    int maxBytes = p.beginProbe(state.config.maxAppendBytes(), leader.lastRequestId + 1, nowNanos);
    if (isInMemory) {
      long to = lastFitting(from, maxBytes);
      p.recordProbeEntries(to, state.log.sizes().between(from, to));
      send(p, requestAfter(p, from - 1, false), to, 0, nowNanos);
    } else {
      p.measureGrowthFrom(state.log.lastIndex());
      send(p, requestAfter(p, from - 1, false), state.log.lastIndex(), maxBytes, nowNanos);
    }
    return true;
  }

  private boolean stream(FollowerProgress p, long nowNanos) {
    if (!p.tryBeginRead(state.config, leader.lastRequestId + 1, nowNanos)) {
      return false;
    }
    AppendRequest request = requestAfter(p, p.nextIndex() - 1, false);
    long grownBytes = state.log.sizes().bytesAfter(p.lastIndexAtRead());
    p.measureGrowthFrom(state.log.lastIndex());
    send(p, request, state.log.lastIndex(), p.streamBytes(state.config, grownBytes), nowNanos);
    return true;
  }

  /** The last entry that fits into a request that begins with entry {@code from}. */
  private long lastFitting(long from, int maxBytes) {
    TailSizes sizes = state.log.sizes();
    long to = from;
    while (to < state.log.lastIndex() && sizes.between(from, to + 1) <= maxBytes) {
      to++;
    }
    return to;
  }

  private void send(
      FollowerProgress p, AppendRequest request, long toIndex, int maxBytes, long nowNanos) {
    p.onRequestSent(request.requestId(), state.commitIndex(), nowNanos);
    Send.Entries entries = new Send.Entries(request.prevIndex() + 1, toIndex, maxBytes);
    state.outbox.sendAppend(p.member(), request, entries, p.hasEntriesInFlight());
  }

  /**
   * Sends a heartbeat that overtakes the entries in flight, because on a slow link those entries
   * may take longer than an election timeout to arrive. The heartbeat's prevIndex is the follower's
   * matchIndex, so the follower accepts it. This heartbeat therefore cannot detect lost entries; a
   * later heartbeat, sent behind the entries, detects the loss.
   */
  private void sendPriorityHeartbeat(FollowerProgress p, long nowNanos) {
    long prev = p.matchIndex() < state.log.baseIndex() ? 0 : p.matchIndex();
    AppendRequest request = requestAfter(p, prev, false);
    p.onPriorityHeartbeatSent(request.requestId(), nowNanos);
    state.outbox.sendAppend(p.member(), request, new Send.Entries(prev + 1, prev, 0), false);
  }

  private AppendRequest requestAfter(FollowerProgress p, long prev, boolean isDeferrable) {
    leader.lastRequestId++;
    return new AppendRequest(
        state.term(),
        leader.lastRequestId,
        prev,
        state.log.termAt(prev),
        state.commitIndex(),
        isDeferrable,
        p.matchIndex(),
        state.isPlanned(),
        List.of());
  }

  void onAppendResponse(Envelope envelope, AppendResponse response, long nowNanos) {
    FollowerProgress p = leader.tracker.of(envelope.from());
    if (p == null || !tryAcceptIncarnation(p, envelope.fromIncarnation(), nowNanos)) {
      return;
    }
    p.onResponse(response.requestId(), response.wantsCommit(), nowNanos);
    if (response.success()) {
      p.setReluctant(response.isReluctant());
      Invariants.check(
          response.matchIndex() <= state.log.lastIndex(),
          "a follower acknowledged entries beyond the leader's log",
          response.matchIndex(),
          state.log.lastIndex());
      p.matched(response.matchIndex(), response.requestId(), state.log.sizes().fromIndex());
      advanceCommit();
      continueTransfer();
    } else {
      onRejection(p, response, nowNanos);
    }
    confirmReads();
  }

  /**
   * Whether a response from this incarnation (the random id of the sender's storage) counts for the
   * follower's progress. A node that responds under a new incarnation has lost its storage, so its
   * progress is reset. But while the known incarnation is a voter that still responds, no other
   * incarnation is accepted. Otherwise a copy of the node's old disk could take the voter's place.
   */
  private boolean tryAcceptIncarnation(FollowerProgress p, UUID incarnation, long nowNanos) {
    if (p.member().incarnation().equals(incarnation)) {
      return true;
    }
    Membership membership = state.log.membership();
    boolean voterIsAlive =
        membership != null
            && membership.contains(p.member())
            && p.ackedRequestId() > 0
            && nowNanos - p.lastContactNanos() < state.config.electionTimeoutNanos();
    if (!voterIsAlive) {
      p.becomeIncarnation(incarnation, state.log.lastIndex());
    }
    return !voterIsAlive;
  }

  /**
   * Moves nextIndex back after a rejection, with one round trip per conflicting term. The follower
   * reports the term of its conflicting entry, and the first index of that term. This leader's
   * entries of newer terms cannot match either, so they are skipped too.
   *
   * <p>Stale rejections are ignored, since they would move nextIndex to a wrong place. A rejection
   * is stale if it does not answer the newest probe, or if its request was sent before nextIndex
   * last moved back. When one pipelined request is lost, the follower rejects all requests behind
   * it one by one, and each rejection would otherwise send everything again.
   */
  private void onRejection(FollowerProgress p, AppendResponse response, long nowNanos) {
    long rejected = response.rejectedIndex();
    boolean stale =
        response.requestId() <= p.staleRequestId()
            || rejected <= p.matchIndex()
            || (p.mode() == Mode.PROBE && rejected != p.nextIndex() - 1)
            || rejected >= p.nextIndex();
    if (stale) {
      return;
    }
    long sameTermEnd = state.log.lastIndexUpToTerm(response.conflictTerm());
    // Look up the term where the logs should match. If a restored member has let a term be used
    // twice, this leader may have that term only at later indexes.
    long match = Math.min(sameTermEnd, Math.max(state.log.baseIndex(), response.conflictIndex()));
    boolean hasTerm =
        response.conflictTerm() > 0 && state.log.termAt(match) == response.conflictTerm();
    long next = hasTerm ? match + 1 : Math.min(sameTermEnd + 1, response.conflictFirstIndex());
    p.shrinkWindow(state.config);
    p.probeFrom(Math.max(state.log.baseIndex() + 1, Math.min(next, rejected)));
    p.resendPreviousEntry(state.log.baseIndex());
    if (rejected == state.log.baseIndex()) {
      p.awaitSnapshot();
    } else if (!hasTerm && response.conflictTerm() > 0) {
      p.beginSearch(nowNanos - state.config.heartbeatNanos());
    }
    p.ignoreRejectionsUpTo(leader.lastRequestId);
  }

  /**
   * Advances the commit index to the last entry that a quorum has stored. Only entries of the
   * current term are committed by counting replicas (§5.4.2, figure 8).
   *
   * <p>Only the leader decides that an entry is committed, so an append on a follower takes two
   * round trips. With three voters, a follower could save one by committing as soon as the leader
   * reports its own sync. But it would then acknowledge an append before the leader knows of the
   * commit, so local reads on the leader would often miss acknowledged appends. Linearizable reads
   * would also stall when one member is down and a disk hangs.
   */
  void advanceCommit() {
    long index = leader.tracker.quorumMatchIndex();
    if (index > state.commitIndex() && state.log.termAt(index) == state.term()) {
      state.advanceCommitTo(index);
    }
    state.copyCheck.onStoredByAll(leader.tracker.storedByAll());
  }

  private boolean ownTermCommitted() {
    return leader.firstIndex > 0 && state.commitIndex() >= leader.firstIndex;
  }

  /**
   * Confirms a follower's read immediately if the follower and this leader are a quorum. The
   * request then proves what the response to a heartbeat would prove: a quorum was still in this
   * term after the read began, so no later leader had been elected by then. It proves nothing for
   * other reads, which may have begun after the request was sent.
   *
   * <p>No clock is involved. The quorum is counted as for heartbeats, so learners and wiped disks
   * do not count, and a joint membership needs both majorities. The request confirms no rejection
   * of an append, and no lease.
   *
   * <p>The leader still sends that follower an append request before the response, because the
   * follower needs the commit index and the members' feature level. If only that request is lost,
   * the next heartbeat brings both: a log does not sleep while a follower lacks either.
   */
  boolean tryConfirmRead(long readId, Envelope request) {
    FollowerProgress p = leader.tracker.of(request.from());
    if (p == null
        || request.message().term() != state.term()
        || !request.fromIncarnation().equals(p.member().incarnation())
        || !ownTermCommitted()
        || !leader.tracker.isQuorumWith(p)) {
      return false;
    }
    p.onReadConfirmed();
    state.outbox.readResults().add(new Effects.ReadIndexResult(readId, state.commitIndex()));
    return true;
  }

  private void confirmReads() {
    leader.reads.confirmed(leader.tracker.quorumRequestId(), state.outbox.readResults());
  }

  void tick(long nowNanos) {
    leader.tracker.followPeers(nowNanos);
    leader.changes.tick(nowNanos);
    long silence = leader.tracker.silenceNanos(nowNanos);
    boolean isDeaf = silence >= state.config.electionTimeoutNanos();
    if (isDeaf || (isRemovedFromVoters() && !tryTransferBeforeLeaving(nowNanos))) {
      state.becomeFollower(state.term(), null, nowNanos);
      return;
    }
    leader.checkQuorumDeadlineNanos = nowNanos - silence + state.config.electionTimeoutNanos();
    if (leader.transferTarget != null && nowNanos - leader.transferDeadlineNanos >= 0) {
      leader.transferTarget = null;
    }
    state.hasYielded &= leader.transferTarget != null;
    if (leader.lag.measure(nowNanos) && mayTransferAgain(nowNanos)) {
      yieldTo(node -> true, false, nowNanos);
    }
  }

  /**
   * Whether an election timeout has passed since the last transfer's deadline, or since the
   * election if there was no transfer. Until then the last target may still be a candidate, and a
   * second candidate would split the vote.
   */
  private boolean mayTransferAgain(long nowNanos) {
    return nowNanos - leader.transferDeadlineNanos >= state.config.electionTimeoutNanos();
  }

  /**
   * Whether this leader has been removed from the voters and must step down. It keeps leading until
   * the new membership and an entry of its own term are committed (§6).
   */
  private boolean isRemovedFromVoters() {
    return state.log.membership() != null
        && state.cluster.standing() != Standing.VOTER
        && ownTermCommitted()
        && state.commitIndex() >= state.log.membershipIndex();
  }

  /**
   * Lets a leader that was removed from the voters make one attempt to transfer leadership, so that
   * the others need not wait for an election timeout. Returns whether that attempt is still in
   * progress.
   */
  private boolean tryTransferBeforeLeaving(long nowNanos) {
    if (state.cluster.standing() == Standing.LEARNER && !leader.isLeaving) {
      leader.isLeaving = true;
      leader.transferTarget = null;
      startTransfer(node -> true, false, nowNanos);
    }
    return leader.isLeaving
        && leader.transferTarget != null
        && nowNanos - leader.transferDeadlineNanos < 0;
  }

  void yieldTo(Predicate<NodeId> isEligible, boolean hasExplicitTargets, long nowNanos) {
    startTransfer(isEligible, hasExplicitTargets, nowNanos);
    FollowerProgress target =
        leader.transferTarget == null ? null : leader.tracker.of(leader.transferTarget);
    state.hasYielded |= target != null;
    if (target != null && target.isReluctant()) {
      state.reluctance.yielded(state.term() + 1);
    }
  }

  boolean hasSuccessor(long nowNanos) {
    return state.reluctance.shouldHandBack(state.term())
        && leader.tracker.followers().stream().anyMatch(p -> isPreferred(p, nowNanos));
  }

  /**
   * Transfers leadership from a {@linkplain Reluctance reluctant} leader, which is configured to
   * lead only as a last resort. The target must have responded within the last heartbeat interval.
   * This excludes a previous leader that handed over in order to shut down: a transfer to a stopped
   * node blocks appends for an election timeout.
   */
  void handBack(Predicate<NodeId> isEligible, long nowNanos) {
    if (!mayTransferAgain(nowNanos) || state.reluctance.isBackingOff(nowNanos)) {
      return;
    }
    startTransfer(
        node -> {
          FollowerProgress p = leader.tracker.of(node);
          return p != null
              && isPreferred(p, nowNanos)
              && leader.hasHeard(node, nowNanos - state.config.heartbeatNanos())
              && p.isSettled()
              && !state.reluctance.hasRecentlyTried(node, nowNanos)
              && isEligible.test(node);
        },
        false,
        nowNanos);
    if (leader.transferTarget != null) {
      state.reluctance.attempted(leader.transferTarget, nowNanos);
    }
  }

  void startTransfer(Predicate<NodeId> isEligible, boolean hasExplicitTargets, long nowNanos) {
    if (leader.transferTarget != null) {
      return;
    }
    List<FollowerProgress> eligible =
        leader.tracker.followers().stream()
            .filter(p -> mayLead(p) && isEligible.test(p.node()))
            .toList();
    boolean hasPreferred = eligible.stream().anyMatch(p -> isPreferred(p, nowNanos));
    FollowerProgress best = null;
    for (FollowerProgress p : eligible) {
      if (!(hasPreferred && p.isReluctant()) && (best == null || isBetterTarget(p, best))) {
        best = p;
      }
    }
    if (best != null) {
      leader.transferTarget = best.node();
      leader.isTargetExplicit = hasExplicitTargets;
      leader.transferDeadlineNanos = nowNanos + state.config.electionTimeoutNanos();
      continueTransfer();
    }
  }

  private boolean mayLead(FollowerProgress p) {
    Membership membership = state.log.membership();
    return membership != null && !membership.isJoint() && membership.contains(p.member());
  }

  /**
   * Whether a follower is a preferred transfer target: it is not {@linkplain Reluctance reluctant},
   * and can take over now.
   */
  private boolean isPreferred(FollowerProgress p, long nowNanos) {
    return !p.isReluctant()
        && mayLead(p)
        && p.matchIndex() > 0
        && (leader.isCaughtUp(p.node()) || p.matchIndex() >= state.commitIndex())
        && leader.hasHeard(p.node(), nowNanos - state.config.electionTimeoutNanos());
  }

  private static boolean isBetterTarget(FollowerProgress p, FollowerProgress best) {
    return p.matchIndex() != best.matchIndex()
        ? p.matchIndex() > best.matchIndex()
        : p.lastContactNanos() - best.lastContactNanos() > 0;
  }

  /** Asks the target to start an election as soon as it has all entries. */
  private void continueTransfer() {
    if (leader.transferTarget != null) {
      FollowerProgress p = leader.tracker.of(leader.transferTarget);
      if (p != null && p.matchIndex() == state.log.lastIndex()) {
        state.outbox.sendNow(
            p.node(), new TimeoutNow(state.term(), leader.isTargetExplicit && p.isReluctant()));
      }
    }
  }

  long nextDeadlineNanos() {
    long next = prompt.nextDeadlineNanos(leader.checkQuorumDeadlineNanos);
    for (FollowerProgress p : leader.tracker.followers()) {
      long due =
          isBootstrapping()
              ? p.lastContactNanos() + state.config.electionTimeoutNanos()
              : state.config.nextHeartbeatNanos(p.lastSentNanos());
      next = Nanos.earlier(next, due);
    }
    return leader.transferTarget == null ? next : Nanos.earlier(next, leader.transferDeadlineNanos);
  }
}
