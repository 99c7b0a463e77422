package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.raft.state.EntryLog;
import io.raftlog.internal.raft.state.Invariants;
import io.raftlog.internal.raft.state.MembersDifferException;

/** Handles append requests as a follower (§5.3). Owned by the loop thread. */
final class FollowerLogic {
  private final RaftState state;

  /** Whether an append or a read on this node waits for a commit. */
  private boolean wantsCommit;

  FollowerLogic(RaftState state) {
    this.state = state;
  }

  void onAppendRequest(Envelope envelope, AppendRequest request, long nowNanos) {
    if (request.isPlanned() && !state.plan.isAgreed() && state.log.membership() == null) {
      // The cluster's members can change at runtime, and this node has not received the current
      // member list yet. Ignore the request until it has. Otherwise the log's first membership
      // could differ from the configured members, and would look like a misconfiguration.
      return;
    }
    boolean isForThisIncarnation = state.cluster.recognisesOrWarns(envelope);
    if (request.term() < state.term()) {
      // Respond with request id 0. The sender may already lead in the newer term, and would mistake
      // the old request's id for a new one, for instance to confirm a read.
      state.outbox.sendWhenDurable(
          envelope.from(), AppendResponse.newerTerm(state.term(), wantsCommit));
      return;
    }
    if (!isForThisIncarnation && !state.hardState().isBootstrapped()) {
      reportIncarnation(envelope, request, nowNanos);
      return;
    }
    if (isForThisIncarnation) {
      checkAcknowledgedEntries(request);
    }
    checkMembers(request);
    if (!state.hardState().isBootstrapped() && joins(request)) {
      state.setHardState(state.hardState().bootstrappedAs(envelope.formation()));
    }
    Follower follower = follow(envelope, request.term(), nowNanos);
    follower.requestId = Math.max(follower.requestId, request.requestId());
    follower.leaderCommitIndex = Math.max(follower.leaderCommitIndex, request.commitIndex());
    EntryLog log = state.log;
    long prev = request.prevIndex();
    boolean matches =
        prev <= state.commitIndex()
            || (prev <= log.lastIndex() && log.termAt(prev) == request.prevTerm());
    if (!matches) {
      // §5.3, "the follower can include the term of the conflicting entry and the first index it
      // stores for that term": the leader then skips the whole term in one step.
      long at = Math.min(prev, log.lastIndex());
      long first = Math.max(log.firstIndexOfTermAt(at), state.commitIndex() + 1);
      state.outbox.sendWhenDurable(
          envelope.from(),
          AppendResponse.conflict(request, at, log.termAt(at), first, wantsCommit));
      return;
    }
    checkCommittedEntry(prev, request.prevTerm());
    append(request);
    state.cluster.noticeUnlessVoter(envelope.from());
    long verified = prev + request.entries().size();
    follower.verifiedIndex = Math.max(follower.verifiedIndex, verified);
    // Limit the commit to the verified index, not to the last index: beyond it, the log may still
    // hold another leader's entries.
    state.advanceCommitTo(Math.min(request.commitIndex(), verified));
    // Entries that an installed snapshot covers are known to be committed. Commit them even if a
    // new leader's commit index is still lower.
    state.advanceCommitTo(Math.min(state.snapshotIndex, verified));
    state.copyCheck.onAppended(envelope, request, verified);
    if (request.isCommitNotice()) {
      follower.isForwardingTracked |= !request.entries().isEmpty();
      return;
    }
    boolean isHeartbeat = request.entries().isEmpty();
    follower.isResponsePending = true;
    respond(follower, isHeartbeat, request.isDeferrable());
  }

  /**
   * Throws if this replica has committed another entry than its leader has at an index. The term of
   * a trimmed entry is unknown, but cannot exceed the term of the last trimmed entry.
   */
  private void checkCommittedEntry(long index, long leaderTerm) {
    if (index > state.commitIndex()) {
      return;
    }
    long ownTerm = state.log.termAt(index);
    if (ownTerm < 0
        ? leaderTerm > state.log.termAt(state.log.baseIndex())
        : leaderTerm != ownTerm) {
      throw differentTerms(index, leaderTerm);
    }
  }

  private static TwoHistoriesException differentTerms(long index, long leaderTerm) {
    return new TwoHistoriesException(
        "entry %s has term %s on the leader, and another term here".formatted(index, leaderTerm));
  }

  /**
   * Whether a request makes an empty replica store the log's formation id: it brings the first
   * entry, or that entry is committed. A replica with the id alone would wait forever if the only
   * disk with the entry were lost.
   */
  private boolean joins(AppendRequest request) {
    long last = state.log.lastIndex();
    return request.commitIndex() > last
        || (request.prevIndex() <= last && request.prevIndex() + request.entries().size() > last);
  }

  /**
   * Rejects an append request that is addressed to another incarnation, so that the leader learns
   * this replica's incarnation and uses it in its next request. An <i>incarnation</i> is the random
   * id that a node's storage receives when it is formatted.
   *
   * <p>This replica's storage is empty, and it must not follow a leader until a request names its
   * incarnation. Any other request may be a delayed message from an earlier log of this name, which
   * no member has any more. Accepting that request would store that log's unique id (its formation
   * id), and the replica would then reject the messages of the real log forever.
   */
  private void reportIncarnation(Envelope envelope, AppendRequest request, long nowNanos) {
    if (request.term() > state.term()) {
      state.becomeFollower(request.term(), null, nowNanos);
    }
    state.outbox.sendWhenDurable(
        envelope.from(), AppendResponse.conflict(request, 0, 0, 1, wantsCommit));
  }

  /**
   * Throws if this storage lacks entries that this replica has acknowledged, for instance because
   * an older copy was restored. Without this check a committed entry could be lost. With three
   * nodes: (1) n1 leads, and n2 acknowledges entry 10, which commits it; (2) n2 is restored from a
   * copy that ends at 9; (3) n1 fails. Now n2 and n3 would elect a leader without entry 10. So each
   * request of n1 tells n2 what n2 has acknowledged in this term.
   *
   * <p>The check is correct however late the request arrives. An acknowledged entry was durable,
   * and so was the term in which it was acknowledged. Only a leader of a later term can have
   * removed such an entry. This replica's durable term is then higher than the request's, so the
   * request was rejected before this check.
   */
  private void checkAcknowledgedEntries(AppendRequest request) {
    long acknowledged = request.acknowledgedIndex();
    if (acknowledged == 0) {
      return;
    }
    EntryLog log = state.log;
    long prev = request.prevIndex();
    boolean isOther =
        prev <= acknowledged && log.termAt(prev) >= 0 && log.termAt(prev) != request.prevTerm();
    if (request.term() > state.term() || log.lastIndex() < acknowledged || isOther) {
      throw new ForgottenEntriesException(acknowledged, request.term(), state);
    }
  }

  /**
   * Checks any membership in the request against this node's configured members. A node with a
   * wiped disk had no membership to check at startup, and may be misconfigured.
   */
  private void checkMembers(AppendRequest request) {
    for (Extent entry : request.entries()) {
      Membership membership = entry.membership();
      if (membership != null) {
        MembersDifferException.check(membership, state.plan);
      }
    }
  }

  private Follower follow(Envelope envelope, long term, long nowNanos) {
    Invariants.check(
        term > state.term() || state.role().kind() != Role.Kind.LEADER,
        "another leader in this leader's term",
        term);
    if (term > state.term()
        || !(state.role() instanceof Follower)
        || !envelope.from().equals(state.role().leader())) {
      state.becomeFollower(term, envelope.from(), nowNanos);
    }
    state.heardFromLeader(nowNanos);
    return (Follower) state.role();
  }

  /** Appends missing entries; truncates the log only at an entry that conflicts (§5.3). */
  private void append(AppendRequest request) {
    EntryLog log = state.log;
    for (Extent entry : request.entries()) {
      if (entry.index() <= log.lastIndex()) {
        long ownTerm = log.termAt(entry.index());
        if (ownTerm == entry.term() || (ownTerm < 0 && entry.index() <= state.commitIndex())) {
          continue;
        }
        if (entry.index() <= state.commitIndex()) {
          throw differentTerms(entry.index(), entry.term());
        }
        log.truncate(entry.index());
        state.writes.truncate(entry.index());
      }
      log.append(entry, state.commitIndex());
    }
  }

  /** See {@link RaftCore#restartAfter}. */
  long restartAfter(
      long baseIndex, long baseTerm, long snapshotIndex, EntryLog.MembershipAt membership) {
    // Ignore the snapshot if the log already has the last entry that the leader has trimmed (§7).
    // The later entries must be kept, because this replica may have acknowledged them.
    boolean hasBase = baseIndex <= state.commitIndex() || state.log.termAt(baseIndex) == baseTerm;
    if (hasBase || !(state.role() instanceof Follower)) {
      return 0;
    }
    long committedTerm = state.log.termAt(state.commitIndex());
    if (baseTerm < committedTerm) {
      // Terms never decrease within one history.
      throw new TwoHistoriesException(
          "entry %s has term %s on the leader, but the earlier entry %s has term %s here"
              .formatted(baseIndex, baseTerm, state.commitIndex(), committedTerm));
    }
    MembersDifferException.check(membership.membership(), state.plan);
    state.writes.truncate(state.commitIndex() + 1);
    state.log.restartAfter(baseIndex, baseTerm, membership);
    state.advanceCommitTo(baseIndex);
    state.snapshotIndex = snapshotIndex;
    return state.writes.add(baseIndex);
  }

  void onPersisted() {
    if (state.role() instanceof Follower follower) {
      respond(follower, false, false);
    }
  }

  /**
   * Acknowledges durable entries, with one response for all entries of a write. A heartbeat is
   * acknowledged immediately, so that a slow disk does not look like a lost follower.
   */
  private void respond(Follower follower, boolean immediately, boolean isDeferrable) {
    NodeId leader = follower.leader();
    if (leader == null
        || !follower.isResponsePending
        || !state.writes.isDurable(follower.termWriteId)) {
      return;
    }
    long match = Math.min(follower.verifiedIndex, state.writes.durableIndex());
    boolean complete = match == follower.verifiedIndex;
    if (complete || immediately || match > follower.respondedIndex) {
      follower.respondedIndex = match;
      follower.isResponsePending = !complete;
      sendSuccess(leader, follower, match, isDeferrable && complete);
    }
  }

  /**
   * Sets whether an append or a read on this node waits for a commit. When the first such call
   * begins to wait, the uncommitted entries are acknowledged again, now with {@code wantsCommit}.
   * Otherwise the leader would report their commit only with its next heartbeat.
   */
  void wantCommit(boolean wanted) {

    wantsCommit = wanted;
    if (wanted
        && state.role() instanceof Follower follower
        && follower.leader() != null
        && !follower.hasAskedForCommits
        // Respond whenever the acknowledged index differs from the commit index. A lower index
        // means that the disk is slow or its writes are deferred, so the next regular response may
        // be late.
        && follower.respondedIndex > 0
        && follower.respondedIndex != state.commitIndex()) {
      sendSuccess(follower.leader(), follower, follower.respondedIndex, false);
    }
  }

  private void sendSuccess(NodeId leader, Follower follower, long match, boolean isDeferrable) {
    follower.hasAskedForCommits = wantsCommit;
    state.outbox.sendNow(
        leader,
        AppendResponse.matched(
            state.term(),
            follower.requestId,
            match,
            wantsCommit,
            isDeferrable,
            state.reluctance.reportsReluctant(state.term())));
  }
}
