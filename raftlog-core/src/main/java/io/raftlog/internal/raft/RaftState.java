package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.EntryLog;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.raft.state.Invariants;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.internal.raft.state.Recovered;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state that all roles share (figure 2), and the changes of role. Owned by the loop thread. */
final class RaftState {
  final CoreConfig config;
  final EntryLog log;
  final PendingWrites writes;
  final PeerRecognition cluster;
  final RandomGenerator random;
  final Reluctance reluctance;
  final OlderCopyCheck copyCheck;
  final Outbox outbox = new Outbox(this);
  final ObstacleTracker obstacles = new ObstacleTracker(this);
  long electionDeadlineNanos;

  MemberPlan plan;

  /** See {@link RaftCore#raiseSettings}. */
  LogSettings minSettings = LogSettings.LOWEST;

  /** See {@link RaftCore#hasYielded}. */
  boolean hasYielded;

  /** The index of the last installed snapshot. Entries up to it are committed as they arrive. */
  long snapshotIndex;

  private HardState hardState;
  private boolean hardStateChanged;

  /**
   * The log's id (see {@link HardState#formation}) that this replica had before it won the
   * bootstrap election. It is restored if the replica is deposed before it appends its first entry.
   */
  private UUID unbootstrapped = Envelope.UNBOOTSTRAPPED;

  /** The id of the write that makes the current hard state durable. */
  private long hardStateWriteId;

  private Role role = new Follower(null, 0);
  private long commitIndex;

  /**
   * When the last message from this term's leader arrived; valid if {@link #leaderContactKnown}.
   */
  private long leaderContactNanos;

  private boolean leaderContactKnown;

  RaftState(CoreConfig config, Recovered recovered, RandomGenerator random) {
    this.config = config;
    this.random = random;
    this.reluctance = new Reluctance(config);
    this.plan = config.plan();
    this.hardState = recovered.hardState();
    this.log = new EntryLog(recovered);
    this.writes = new PendingWrites(recovered.lastIndex());
    this.snapshotIndex = recovered.snapshotIndex();
    this.commitIndex = recovered.commitIndex();
    Invariants.check(
        commitIndex <= log.lastIndex(),
        "the log ends before the commit index",
        log.lastIndex(),
        commitIndex);
    Invariants.check(
        hardState.term() >= log.lastTerm(),
        "the stored term is older than the log",
        hardState.term(),
        log.lastTerm());
    this.cluster = new PeerRecognition(this);
    this.copyCheck = new OlderCopyCheck(this, recovered.storedByAll());
  }

  long term() {
    return hardState.term();
  }

  HardState hardState() {
    return hardState;
  }

  Role role() {
    return role;
  }

  long commitIndex() {
    return commitIndex;
  }

  /**
   * Whether the log's members come from the cluster's replicated metadata (the catalog) instead of
   * the static configuration.
   */
  boolean isPlanned() {
    Membership membership = log.membership();
    return plan.isAgreed() || (membership != null && membership.planVersion() > 0);
  }

  void becomeFollower(long newTerm, @Nullable NodeId leader, long nowNanos) {
    if (newTerm > term()) {
      setHardState(hardState.inTerm(newTerm));
    }
    if (role instanceof Leader leading) {
      leading.reads.fail(outbox.readResults());
      if (log.membership() == null) {
        // This leader won the bootstrap election, but was deposed before it appended its first
        // entry. Discard the id that it chose for the log. With an id but no membership, this
        // replica could neither become a candidate nor vote, and the log could never be
        // bootstrapped.
        setHardState(new HardState(term(), hardState.votedFor(), unbootstrapped));
      }
    }
    reluctance.onFollowing(leader);
    setRole(new Follower(leader, hardStateWriteId));
    resetElectionDeadline(nowNanos);
  }

  void becomeLeader(VoteTally tally, long nowNanos) {
    if (log.membership() == null) {
      unbootstrapped = hardState.formation();
      setHardState(hardState.withNewFormation(random.nextLong(), random.nextLong()));
    }
    copyCheck.onElected();
    setRole(new Leader(this, tally, nowNanos));
  }

  void setRole(Role newRole) {
    role = newRole;
    outbox.roleChanged();
    if (newRole.leader() != null) {
      obstacles.onLeaderKnown();
    }
  }

  void setHardState(HardState newState) {
    if (!newState.equals(hardState)) {
      hardState = newState;
      hardStateChanged = true;
      hardStateWriteId = writes.nextWriteId();
    }
  }

  void advanceCommitTo(long index) {
    Invariants.check(
        index <= log.lastIndex(), "commit beyond the end of the log", index, log.lastIndex());
    commitIndex = Math.max(commitIndex, index);
  }

  /**
   * Returns the id of the write after which all changes made so far are durable. That write may not
   * have been issued yet.
   */
  long changesWriteId() {
    return hardStateChanged || log.hasChanges() ? writes.nextWriteId() : writes.lastWriteId();
  }

  /** Whether the current term, vote and formation id are durable. */
  boolean isHardStateDurable() {
    return writes.isDurable(hardStateWriteId);
  }

  void resetElectionDeadline(long nowNanos) {
    long timeout = config.electionTimeoutNanos();
    electionDeadlineNanos = nowNanos + timeout + random.nextLong(timeout);
  }

  void heardFromLeader(long nowNanos) {
    leaderContactNanos = nowNanos;
    leaderContactKnown = true;
    resetElectionDeadline(nowNanos);
  }

  /**
   * Records an earlier contact with the leader, unless a later contact is known or the connection
   * has since been lost.
   */
  void maybeHeardFromLeader(long nanos) {
    if (leaderContactKnown && nanos - leaderContactNanos > 0) {
      heardFromLeader(nanos);
    }
  }

  boolean hasLeaderContact() {
    return leaderContactKnown;
  }

  void forgetLeaderContact() {
    leaderContactKnown = false;
  }

  /**
   * Whether this replica leads, or has recently heard from its leader. If so, it does not help to
   * elect another leader (thesis §4.2.3). Check-quorum makes this safe: a leader without a quorum
   * steps down.
   */
  boolean leaderIsAlive(long nowNanos) {
    return switch (role.kind()) {
      case LEADER -> true;
      case FOLLOWER ->
          role.leader() != null
              && leaderContactKnown
              && nowNanos - leaderContactNanos < config.electionTimeoutNanos();
      case PRE_CANDIDATE, CANDIDATE -> false;
    };
  }

  /** The write that stores the changes since the last call; null if there are none. */
  Effects.@Nullable Write takeWrite() {
    if (!hardStateChanged && !log.hasChanges()) {
      return null;
    }
    hardStateChanged = false;
    EntryLog.LogChange change = log.takeChange();
    long writeId = writes.add(log.lastIndex());
    return new Effects.Write(
        writeId, hardState, change.truncateFrom(), change.fromIndex(), change.toIndex());
  }
}
