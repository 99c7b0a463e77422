package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import io.raftlog.internal.raft.Effects.ReadIndexResult;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.EntryLog;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.raft.state.Invariants;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.internal.raft.state.Recovered;
import io.raftlog.internal.raft.state.WantedControl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Raft algorithm for one replica; its callers carry out the {@link Effects}. It does no
 * I/O, has no clock and no thread, and never sees a payload byte. Owned by the loop thread.
 *
 * <p>Feed it with {@link #receive}, {@link #tick}, {@link #propose}, {@link #persisted} and {@link
 * #requestRead}. After one or several of these calls, propose {@link #wantedControl} and then carry
 * out {@link #takeEffects}. The roles' logic is in {@link Elections}, {@link FollowerLogic} and
 * {@link LeaderLogic}; they share a {@link RaftState} and its {@link Outbox}.
 *
 * <p>The core does not handle bytes, so the replica encodes its no-op and membership entries.
 * {@code wantedControl} derives from the current state which entry is needed, so there is no flag
 * to forget. A leader accepts no records before its own first entry, so the replica cannot ignore
 * the request.
 *
 * <p>These classes support the roles:
 *
 * <ul>
 *   <li>{@code OlderCopyCheck} recognizes a restored disk, and {@code ObstacleTracker} collects the
 *       reasons why an election cannot succeed.
 *   <li>{@code MembershipChanges} chooses the next membership on the leader.
 *   <li>{@code EntryLog} holds the terms, memberships and sizes of the entries.
 *   <li>{@code PendingWrites} tracks which writes are durable, and holds back messages that depend
 *       on a pending write. Everything in {@code Effects.sends} can therefore be sent immediately.
 * </ul>
 */
public final class RaftCore {
  /** Result of {@link #propose}: only the leader can append. */
  public static final long NOT_LEADER = -1;

  /** Result of {@link #propose}: too much is uncommitted, or leadership is being transferred. */
  public static final long NO_CAPACITY = -2;

  private final RaftState state;
  private final Elections elections;
  private final FollowerLogic followerLogic;

  /**
   * Creates the core of a replica that starts.
   *
   * @param config the replica's settings
   * @param recovered what the replica's storage held
   * @param random for election timeouts and the formation id
   */
  public RaftCore(CoreConfig config, Recovered recovered, RandomGenerator random, long nowNanos) {
    this.state = new RaftState(config, recovered, random);
    this.elections = new Elections(state);
    this.followerLogic = new FollowerLogic(state);
    if (state.cluster.otherVoters().isEmpty()) {
      state.electionDeadlineNanos = nowNanos;
    } else if (recovered.hardState().isBootstrapped()) {
      state.resetElectionDeadline(nowNanos);
    } else {
      state.electionDeadlineNanos = nowNanos + random.nextLong(state.config.heartbeatNanos());
    }
  }

  /**
   * Appends an entry if this replica leads.
   *
   * @param extent the entry, whose index must be {@link #nextIndex} and whose term {@link #term}
   * @return its index, {@link #NOT_LEADER} or {@link #NO_CAPACITY}
   */
  public long propose(Extent extent) {
    if (!(role() instanceof Leader leader)) {
      return NOT_LEADER;
    }
    boolean isFirst = leader.firstIndex == 0;
    if (!isFirst && extent.membership() == null && !hasCapacity(0)) {
      return NO_CAPACITY;
    }
    Invariants.check(
        extent.term() == term(), "an entry of another term was proposed", extent.term(), term());
    state.log.append(extent, commitIndex());
    if (isFirst) {
      leader.firstIndex = extent.index();
    }
    return extent.index();
  }

  /**
   * Whether {@link #propose} would accept records now, if {@code bytesForOthers} of the limit on
   * uncommitted bytes are reserved for other appends.
   */
  public boolean hasCapacity(long bytesForOthers) {
    return role() instanceof Leader leader && leader.logic.hasCapacity(bytesForOthers);
  }

  /**
   * Processes a message.
   *
   * @param envelope the message; an append request has its entries
   */
  public void receive(Envelope envelope, long nowNanos) {
    if (state.cluster.isForeign(envelope)) {
      state.obstacles.onForeignMessage(envelope);
      return;
    }
    if (!state.cluster.admits(envelope)) {
      return;
    }
    RaftMessage message = envelope.message();
    switch (message.kind()) {
      case PRE_VOTE_REQUEST ->
          elections.onPreVoteRequest(envelope, (PreVoteRequest) message, nowNanos);
      case PRE_VOTE_RESPONSE ->
          elections.onPreVoteResponse(envelope, (PreVoteResponse) message, nowNanos);
      case VOTE_REQUEST -> elections.onVoteRequest(envelope, (VoteRequest) message, nowNanos);
      case VOTE_RESPONSE -> elections.onVoteResponse(envelope, (VoteResponse) message, nowNanos);
      case APPEND_REQUEST ->
          followerLogic.onAppendRequest(envelope, (AppendRequest) message, nowNanos);
      case APPEND_RESPONSE -> onAppendResponse(envelope, (AppendResponse) message, nowNanos);
      case TIMEOUT_NOW -> elections.onTimeoutNow(envelope, (TimeoutNow) message, nowNanos);
      default -> throw new IllegalArgumentException("not for the core: " + message.kind());
    }
  }

  /**
   * Ignores a pre-vote or vote request from a replica with other committed entries. If that replica
   * were elected, it would stop all followers that share this replica's history.
   */
  public void ignoreOtherHistory(NodeId candidate) {
    state.obstacles.onOtherHistory(candidate);
  }

  private void onAppendResponse(Envelope envelope, AppendResponse response, long nowNanos) {
    if (response.term() > term()) {
      // Step down even if the response comes from a learner, or from a node whose storage is still
      // empty. Such a node rejects entries from a lower term and never starts an election, so it
      // could never receive entries unless the leader's term catches up with its term.
      state.becomeFollower(response.term(), null, nowNanos);
    } else if (response.term() == term() && role() instanceof Leader leader) {
      leader.logic.onAppendResponse(envelope, response, nowNanos);
    }
  }

  /** Handles the timeouts that have expired. */
  public void tick(long nowNanos) {
    if (role() instanceof Leader leader) {
      leader.logic.tick(nowNanos);
    } else if (nowNanos - state.electionDeadlineNanos >= 0) {
      elections.onElectionTimeout(nowNanos);
    }
  }

  /**
   * Records that every write up to this one is durable.
   *
   * @param writeId the last durable write
   */
  public void persisted(long writeId, long nowNanos) {
    state.outbox.release(state.writes.persisted(writeId));
    elections.onPersisted(nowNanos);
    followerLogic.onPersisted();
    if (role() instanceof Leader leader) {
      leader.logic.advanceCommit();
    }
  }

  /**
   * Requests a linearizable read; the result appears in {@link Effects#reads}.
   *
   * @param readId the caller's id for the read
   */
  public void requestRead(long readId) {
    if (role() instanceof Leader leader) {
      leader.reads.add(readId);
    } else {
      state.outbox.readResults().add(new ReadIndexResult(readId, -1));
    }
  }

  /** Requests a linearizable read for another node, whose request may itself confirm the leader. */
  public void requestRead(long readId, Envelope request) {
    if (!(role() instanceof Leader leader && leader.logic.tryConfirmRead(readId, request))) {
      requestRead(readId);
    }
  }

  /**
   * Transfers leadership to the voter with the highest matchIndex (thesis §3.10), choosing a
   * {@linkplain Reluctance reluctant} voter (configured with {@code leadsOnlyIfItMust}) only as a
   * last resort. Rejects proposals during the transfer, for at most an election timeout. Does
   * nothing if this replica is not the leader.
   */
  public void transferLeadership(long nowNanos) {
    transferLeadership(node -> true, nowNanos);
  }

  /** Transfers leadership to the best of the eligible voters, if there is one. */
  public void transferLeadership(Predicate<NodeId> isEligible, long nowNanos) {
    if (role() instanceof Leader leader) {
      leader.logic.startTransfer(isEligible, false, nowNanos);
    }
  }

  /**
   * Transfers leadership because this replica should not lead for some time. {@link #hasYielded}
   * returns true afterwards.
   *
   * @param hasExplicitTargets whether the application explicitly chose the eligible voters
   */
  public void yieldLeadership(
      Predicate<NodeId> isEligible, boolean hasExplicitTargets, long nowNanos) {
    if (role() instanceof Leader leader) {
      leader.logic.yieldTo(isEligible, hasExplicitTargets, nowNanos);
    }
  }

  /**
   * Whether this replica leads although its node is configured with {@code leadsOnlyIfItMust}, and
   * a voter without that option could take over; see {@link Reluctance}.
   */
  public boolean hasSuccessor(long nowNanos) {
    return role() instanceof Leader leader && leader.logic.hasSuccessor(nowNanos);
  }

  /**
   * Transfers leadership from a reluctant leader to an eligible voter, unless the last attempt was
   * too recent; see {@link Reluctance}.
   */
  public void handBack(Predicate<NodeId> isEligible, long nowNanos) {
    if (role() instanceof Leader leader) {
      leader.logic.handBack(isEligible, nowNanos);
    }
  }

  /**
   * Whether this replica last gave up leadership on request or because of its slow disk, and so
   * should not lead again for some time.
   */
  public boolean hasYielded() {
    return state.hasYielded;
  }

  /**
   * Handles a lost connection to a peer. If the peer is the leader, this follower soon requests
   * pre-votes. That cannot depose a healthy leader, because followers that still hear from the
   * leader reject the request. When a leader fails, all followers lose their connections at the
   * same moment, so they take turns by id to avoid a split vote.
   *
   * <p>The turns are one heartbeat interval apart.
   */
  public void disconnected(NodeId peer, long nowNanos) {
    if (role().kind() == Role.Kind.FOLLOWER && peer.equals(role().leader())) {
      state.forgetLeaderContact();
      long turn = 1 + state.cluster.peersBeforeSelf(peer);
      long soon =
          nowNanos
              + turn * state.config.heartbeatNanos()
              + state.random.nextLong(state.config.heartbeatNanos() / 2);
      state.electionDeadlineNanos =
          soon - state.electionDeadlineNanos < 0 ? soon : state.electionDeadlineNanos;
    }
  }

  /** Sets the first index whose entry is in memory. The sizes of earlier entries are forgotten. */
  public void tailStartsAt(long index) {
    state.log.sizes().forgetBefore(index);
  }

  /**
   * Records which entries were read from storage and attached to a size-limited append request.
   *
   * @param sent the request's envelope, from {@link Send}
   * @param lastIndex the last attached entry
   * @param bytes the size of the attached entries
   * @return whether the next request may be due, so that the effects should be taken again
   */
  public boolean onEntriesAttached(Envelope sent, long lastIndex, int bytes) {
    FollowerProgress p =
        state.role() instanceof Leader leader ? leader.tracker.of(sent.to()) : null;
    return p != null
        && sent.message() instanceof AppendRequest request
        && request.term() == term()
        && p.endRead(request.requestId(), lastIndex, bytes);
  }

  /**
   * Sets whether an append or a read on this node waits for a commit. If so, the leader is asked to
   * report new commits immediately instead of with its next heartbeat.
   */
  public void wantCommit(boolean wanted) {
    followerLogic.wantCommit(wanted);
  }

  /** The last entry that was trimmed on this node, 0 for none. */
  public long baseIndex() {
    return state.log.baseIndex();
  }

  /**
   * Records that the entries up to an index are trimmed, so that they can no longer be sent to
   * followers.
   */
  public void trimTo(long index) {
    Invariants.check(index <= commitIndex(), "a trim of uncommitted entries", index, commitIndex());
    state.log.trimTo(index);
  }

  /**
   * Replaces a follower's log by an empty log, in order to install a snapshot (§7). The log
   * continues after {@code baseIndex}, the last entry that the leader has trimmed. Must be called
   * right after {@link #takeEffects}.
   *
   * @param snapshotIndex the index at which the snapshot was taken; at least {@code baseIndex}
   * @param membership the membership at {@code snapshotIndex}
   * @return the id of the write that the caller must make now; 0 if the snapshot is not needed
   */
  public long restartAfter(
      long baseIndex, long baseTerm, long snapshotIndex, EntryLog.MembershipAt membership) {
    return followerLogic.restartAfter(baseIndex, baseTerm, snapshotIndex, membership);
  }

  /**
   * Whether this replica expects to apply every future entry, and so will see the outcomes of its
   * own appends. False for a follower that needs a snapshot, or has not reached its snapshot's
   * index.
   */
  public boolean followsEveryEntry() {
    return role() instanceof Leader
        || (role() instanceof Follower follower
            && follower.verifiedIndex > 0
            && commitIndex() >= state.snapshotIndex);
  }

  /** A control entry that the leader has to propose next: its no-op, or a membership. */
  public Optional<WantedControl> wantedControl() {
    return role() instanceof Leader leader ? leader.logic.wantedControl() : Optional.empty();
  }

  /**
   * Returns what the caller must do now. {@link #wantedControl} must have been proposed before.
   *
   * @return the effects since the last call
   */
  public Effects takeEffects(long nowNanos) {
    if (role() instanceof Leader leader) {
      leader.logic.flush(nowNanos);
    }
    return state.outbox.take();
  }

  /**
   * Returns when {@link #tick} or {@link #takeEffects} must next be called.
   *
   * @return monotonic clock, in nanoseconds
   */
  public long nextDeadlineNanos() {
    return role() instanceof Leader leader
        ? leader.logic.nextDeadlineNanos()
        : state.electionDeadlineNanos;
  }

  /** The index that the next entry will get. */
  public long nextIndex() {
    return state.log.lastIndex() + 1;
  }

  public long term() {
    return state.term();
  }

  /** The last index that is known to be committed. */
  public long commitIndex() {
    return state.commitIndex();
  }

  /**
   * Returns this leader's {@link Tenure}, which limits when consumer leases may begin. Returns null
   * unless this replica leads and a majority has confirmed that.
   */
  public @Nullable Tenure tenure(long nowNanos) {
    if (!(role() instanceof Leader leader)) {
      return null;
    }
    OptionalLong confirmed = leader.tracker.confirmedNanos(nowNanos);
    // Allow three heartbeat intervals. An idle log is confirmed by the periodic heartbeats between
    // nodes: this node sends one, the peer echoes it in its next heartbeat, and that confirmation
    // must last until the following one arrives.
    long graceNanos = 3 * state.config.heartbeatNanos();
    return confirmed.isEmpty()
        ? null
        : new Tenure(term(), leader.electedNanos, confirmed.getAsLong(), graceNanos);
  }

  /** The index to store as {@link Recovered#storedByAll}; see {@link OlderCopyCheck}. */
  public long storedByAll() {
    return state.copyCheck.storedByAll();
  }

  /** What may keep the log from electing a leader; nothing while this replica knows a leader. */
  public ElectionObstacles electionObstacles() {
    return state.obstacles.current();
  }

  /** The voters that this replica is waiting for; none while it knows a leader. */
  public AwaitedVoters awaitedVoters() {
    return state.obstacles.awaitedVoters();
  }

  /**
   * Checks the invariants of each follower's progress, if this replica leads. Only tests and the
   * simulator call this method: it visits every request in flight, and most violations would only
   * slow replication down, which is no reason to stop a node.
   *
   * @throws io.raftlog.internal.raft.state.InvariantViolation if an invariant does not hold
   */
  public void checkProgress() {
    if (role() instanceof Leader leader) {
      for (FollowerProgress follower : leader.tracker.followers()) {
        follower.checkInvariants(state.config, state.log.lastIndex(), commitIndex());
      }
    }
  }

  public Quiescence quiescence() {
    return new Quiescence(state, this);
  }

  public CoreConfig config() {
    return state.config;
  }

  public Role role() {
    return state.role();
  }

  /** The term, vote and formation id, which may not be durable yet. */
  public HardState hardState() {
    return state.hardState();
  }

  /** The newest membership in the log, committed or not; null if there is none. */
  public @Nullable Membership membership() {
    return state.log.membership();
  }

  /** The other voters and the learners, sorted. */
  public List<NodeId> peers() {
    return state.cluster.peers();
  }

  /**
   * Sets the members that the log should have; a leader acts on them from the next tick on. Ignores
   * an older plan.
   */
  public void plan(MemberPlan plan) {
    if (plan.version() >= state.plan.version()) {
      state.plan = plan;
    }
  }

  /** Makes this replica raise the log's stored limits to the given values whenever it leads. */
  public void raiseSettings(LogSettings wanted) {
    state.minSettings = state.minSettings.raisedTo(wanted);
  }

  /**
   * Bootstraps an empty log with a first entry that every replica builds identically, so that a
   * majority is enough to elect the first leader. No leader is ever elected in that entry's term.
   *
   * @return false if the log is already bootstrapped
   */
  public boolean bootstrap(UUID formation, Extent first) {
    if (hardState().isBootstrapped() || nextIndex() > 1) {
      return false;
    }
    HardState old = hardState();
    state.setHardState(
        (old.term() < first.term() ? old.inTerm(first.term()) : old).bootstrappedAs(formation));
    state.log.append(first, 0);
    return true;
  }

  /** Whether another member has shown, since this replica started, that the log is bootstrapped. */
  public boolean hasHeardOfBootstrap() {
    return state.cluster.hasHeardOfBootstrap;
  }

  /** Whether the committed membership is not yet the planned one. */
  public boolean isChangingMembers() {
    Membership membership = membership();
    return membership == null
        || membership.isJoint()
        || membership.planVersion() < state.plan.version()
        || commitIndex() < state.log.membershipIndex();
  }

  /**
   * Makes this replica start an election at the next tick, beginning with a pre-vote. Does nothing
   * if it knows a leader or has voted in this term.
   */
  public void campaign(long nowNanos) {
    if (role().leader() == null && hardState().votedFor() == null) {
      state.electionDeadlineNanos = nowNanos;
    }
  }

  /**
   * Returns whether this replica is a voter or a learner, awaits readmission, or is not
   * bootstrapped.
   */
  public Standing standing() {
    return state.cluster.standing();
  }

  /** The last index up to which the log is durable on this node. */
  public long durableIndex() {
    return state.writes.durableIndex();
  }

  /**
   * The term of an entry.
   *
   * @param index the entry's index
   * @return its term, 0 for index 0, -1 for an entry that is not there
   */
  public long termAt(long index) {
    return state.log.termAt(index);
  }

  /**
   * Whether a message that the core does not process itself, such as a forward request, may be
   * processed: the sender is a member and has this log's formation id.
   *
   * @param envelope the message
   * @return whether it may be processed
   */
  public boolean accepts(Envelope envelope) {
    return !state.cluster.isForeign(envelope) && state.cluster.admits(envelope);
  }

  /** Whether leadership is being transferred. */
  public boolean isTransferring() {
    return role() instanceof Leader leader && leader.transferTarget != null;
  }

  /**
   * Addresses a message that the core does not send itself, such as a forward request.
   *
   * @param to the receiver
   * @param message the message
   * @return the envelope
   */
  public Envelope envelope(NodeId to, RaftMessage message) {
    return state.cluster.envelope(to, message);
  }

  /**
   * Records that a follower has forwarded appends, and therefore waits for the last entry to be
   * committed. The leader has to respond to that follower anyway, so it prefers that follower for
   * syncing the new entries immediately; see {@link PromptFollowers}.
   */
  public void forwardedBy(NodeId node) {
    FollowerProgress progress = role() instanceof Leader leader ? leader.tracker.of(node) : null;
    if (progress != null) {
      progress.onAppendsForwarded(state.log.lastIndex());
    }
  }

  /**
   * Whether the leader announces the commits of this node's appends without {@link #wantCommit}.
   */
  public boolean isForwardingTracked() {
    return role() instanceof Follower follower && follower.isForwardingTracked;
  }

  /**
   * Whether this replica's writes may wait for a later sync, because all its entries are committed
   * and no message depends on its disk. Becomes false when the leader sends a request that needs a
   * response, such as a heartbeat, or when an election begins.
   */
  public boolean mayDeferWrites() {
    return role() instanceof Follower follower
        && follower.leader() != null
        && !follower.isResponsePending
        && state.log.lastIndex() <= commitIndex()
        && state.isHardStateDurable()
        && !state.writes.holdsMessages();
  }
}
