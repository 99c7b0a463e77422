package io.raftlog.internal.replica;

import io.raftlog.DiskSpace;
import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.DiskReport;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.replica.append.Admission;
import io.raftlog.internal.replica.append.AppendAccumulator;
import io.raftlog.internal.replica.log.EntryTail;
import io.raftlog.internal.replica.log.ReplicaLogger;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.spi.LogStorage;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects appends while disks are full. Followers report the state of their disks, the leader
 * decides whether the log accepts records, and each node rejects the appends that are called on it.
 * Only the calling node can be certain that a rejected append is not in the log. Owned by the loop
 * thread.
 *
 * <p>A <i>full</i> disk has only its reserve left, and causes the application's records to be
 * rejected. A state machine's internal records, such as snapshots, may use the reserve until the
 * disk is <i>exhausted</i>, because the log cannot be trimmed without a new snapshot. Appends that
 * are already in flight may use it too. Once half of the reserve is used, both wait until their
 * {@code appendTimeout}, and later offset commits from the same node wait behind them.
 *
 * <p>Sets of members are bit masks, as in {@link DiskReport}.
 *
 * <p>An append that never left its node has used no sequence number, as {@code
 * BackpressureException} promises, so the {@code Producer} remains usable. The leader could not
 * reject the append, because an earlier copy of it may be in the log. Rejecting appends as soon as
 * one disk is full would let a minority stop the log. Retrying a write that ran out of space is
 * unsafe, because a file's contents are unknown after a failed sync.
 */
final class DiskGuard {
  /**
   * How many election timeouts a leader with a full disk waits before it transfers leadership. It
   * waits because the other disks are often the same size, and may be about to fill too.
   */
  private static final int HANDOVER_TIMEOUTS = 2;

  private final RaftCore core;
  private final Supplier<Optional<DiskSpace>> disk;
  private final EntryTail tail;
  private final AppendAccumulator accumulator;
  private final ReplicaLogger log;

  /** The peer list from which the next four fields were computed. */
  private @Nullable List<NodeId> peers;

  private List<NodeId> members = List.of();
  private int self;
  private int voters;

  /** The last disk report from each member, in the order of {@link #members}. */
  private DiskReport[] reports = {};

  private volatile Optional<DiskSpace> space = Optional.empty();

  /** The disk report in the leader's last append request. */
  private DiskReport leaderReport = DiskReport.NONE;

  /**
   * Bit mask of the members whose full disks make this node reject records. {@link #blockingIds}
   * lists the same members by id.
   */
  private int blocking;

  private List<NodeId> blockingIds = List.of();

  /**
   * Bit mask of the reachable members whose disks are full, as the leader knows them. Unlike {@link
   * #blocking}, it affects only the status.
   */
  private int knownFull;

  /** Whether this node rejects internal records too. */
  private boolean blocksInternal;

  /**
   * The end offset of the committed records. It is not updated while this replica leads and accepts
   * no records; see {@link #pauseExhaustedFollowers}.
   */
  private long committedEnd;

  /** When a leadership transfer was last attempted, or last found to be unnecessary. */
  private long handoverNanos;

  DiskGuard(
      ReplicaConfig config,
      RaftCore core,
      LogStorage storage,
      EntryTail tail,
      AppendAccumulator accumulator,
      ReplicaLogger log) {
    this.core = core;
    // Only the application's logs are guarded. The internal catalog log may use the disk reserve,
    // because deleting a log and replacing a node, the remedies for a full disk, both write to it.
    this.disk = config.isApplicationLog() ? storage::space : Optional::empty;
    this.tail = tail;
    this.accumulator = accumulator;
    this.log = log;
    followMembers();
  }

  /** Reassigns the members' bit positions when the set of members has changed. */
  // Comparing by identity detects every change, because the Raft core creates a new list each time.
  @SuppressWarnings("ReferenceEquality")
  private void followMembers() {
    if (peers == core.peers()) {
      return;
    }
    peers = core.peers();
    List<NodeId> next =
        Stream.concat(peers.stream(), Stream.of(core.config().self())).sorted().toList();
    reports =
        next.stream()
            .map(members::indexOf)
            .map(old -> old < 0 ? DiskReport.NONE : reports[old])
            .toArray(DiskReport[]::new);
    members = next;
    self = members.indexOf(core.config().self());
    Membership membership = core.membership();
    voters = 0;
    for (NodeId voter : membership == null ? members : membership.voterIds()) {
      voters |= 1 << members.indexOf(voter);
    }
  }

  /** Whether no member is known to have a full disk. */
  boolean hasNoFullDisk() {
    if (core.role().kind() != Role.Kind.LEADER) {
      // A follower stays awake until the leader has told it that the disks have space again.
      return blocking == 0 && knownFull == 0 && reports[self].fullMembers() == 0;
    }
    for (DiskReport report : reports) {
      if (report.fullMembers() != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Measures the free disk space without doing the rest of {@link #work}, for a replica that may be
   * idle. Returns whether the disk is full.
   */
  boolean measure() {
    Optional<DiskSpace> now = disk.get();
    space = now;
    return now.isPresent() && now.get().level().isFull();
  }

  void slept(long nanos) {
    handoverNanos += nanos;
  }

  /** The latest measurement of this node's disk. Any thread may call this. */
  Optional<DiskSpace> space() {
    return space;
  }

  /** The members whose disks make this node reject records. */
  List<NodeId> fullDisks() {
    return blockingIds;
  }

  /** A value that changes whenever a result of {@link #problem} does, for the same members. */
  int knownFullMask() {
    return knownFull;
  }

  /** Describes a member's full disk, even if the other members still accept records. */
  Optional<String> problem(NodeId member) {
    return knownFull != 0 && members.contains(member) && isInMask(knownFull, member)
        ? Optional.of("has a full disk; trim a log that is not an event store, or enlarge the disk")
        : Optional.empty();
  }

  /** Returns true if the node is a member of this log and has not reported a full disk. */
  boolean hasDiskSpace(NodeId member) {
    int index = members.indexOf(member);
    return index >= 0 && reports[index].fullMembers() == 0;
  }

  /** Records the disk report of a message from the current or a later term. */
  void received(Envelope envelope) {
    int sender = members.indexOf(envelope.from());
    if (envelope.message() instanceof AppendRequest) {
      leaderReport = envelope.disks();
    } else if (sender >= 0) {
      reports[sender] = envelope.disks();
    }
  }

  /** Adds the disk report to an outgoing message. */
  Envelope withDiskReport(Envelope envelope) {
    if (envelope.message() instanceof AppendRequest) {
      return blocking == 0 && knownFull == 0
          ? envelope
          : envelope.with(new DiskReport(blocking, blocksInternal, 0, knownFull));
    }
    return reports[self].fullMembers() == 0 ? envelope : envelope.with(reports[self]);
  }

  /**
   * Decides whether to accept records, pause followers or transfer leadership. In each iteration of
   * the event loop, this must be called after new entries have been proposed, and before the Raft
   * core's messages are collected for sending. {@code admission} is null unless this replica is the
   * leader.
   */
  void work(@Nullable Admission admission, long nowNanos) {
    followMembers();
    space = disk.get();
    DiskSpace.Level level = space.isPresent() ? space.get().level() : DiskSpace.Level.OK;
    boolean isExhausted = level == DiskSpace.Level.EXHAUSTED;
    reports[self] =
        level.isFull()
            ? new DiskReport(1 << self, isExhausted, tail.appliedEndOffset())
            : DiskReport.NONE;
    if (admission != null) {
      workAsLeader(admission, nowNanos);
    } else {
      committedEnd = tail.appliedEndOffset();
      handoverNanos = nowNanos;
      DiskReport said = core.role().leader() == null ? DiskReport.NONE : leaderReport;
      knownFull = said.knownFullMembers();
      rejectFor(
          said.fullMembers() | (isExhausted ? 1 << self : 0), said.isExhausted() || isExhausted);
    }
  }

  private void workAsLeader(Admission admission, long nowNanos) {
    long timeout = core.config().electionTimeoutNanos();
    int reachable = 0;
    int full = 0;
    int exhausted = 0;
    for (int i = 0; i < reports.length; i++) {
      if (i == self || core.role().hasHeard(members.get(i), nowNanos - timeout)) {
        reachable |= 1 << i;
        full |= reports[i].fullMembers() == 0 ? 0 : 1 << i;
        exhausted |= reports[i].isExhausted() ? 1 << i : 0;
      }
    }
    knownFull = full;
    boolean takesRecords = !isAnyNeeded(exhausted, reachable);
    rejectFor(isAnyNeeded(full, reachable) ? full : 0, !takesRecords);
    admission.setAcceptsRecords(takesRecords);
    if (takesRecords) {
      committedEnd = tail.appliedEndOffset();
    }
    pauseExhaustedFollowers();
    // Decide whether to transfer leadership, and to whom. Prefer a majority whose disks are not
    // full. Failing that, prefer a majority whose disks are not exhausted, since it can still store
    // a snapshot.
    int toAvoid = hasMajorityBeside(full) ? full : exhausted;
    int candidates = reachable & ~toAvoid;
    if ((toAvoid & (1 << self)) == 0 || !hasMajorityBeside(toAvoid)) {
      handoverNanos = nowNanos;
    } else if (nowNanos - handoverNanos >= HANDOVER_TIMEOUTS * timeout) {
      handoverNanos = nowNanos;
      core.transferLeadership(
          node -> isInMask(candidates, node) && core.role().matchIndex(node) >= core.commitIndex(),
          nowNanos);
    }
  }

  /**
   * Whether the voters outside {@code mask} form a majority. Voters that this leader cannot reach
   * count too, because the next leader may reach them.
   */
  private boolean hasMajorityBeside(int mask) {
    return isMajority(~mask);
  }

  /**
   * Whether this leader needs any member in {@code mask} to commit a record: either the leader
   * itself is in the mask, or the mask contains a voter and the other reachable voters do not form
   * a majority.
   */
  private boolean isAnyNeeded(int mask, int reachable) {
    return (mask & (1 << self)) != 0 || ((mask & voters) != 0 && !isMajority(reachable & ~mask));
  }

  private boolean isMajority(int mask) {
    return Integer.bitCount(mask & voters) > Integer.bitCount(voters) / 2;
  }

  private boolean isInMask(int mask, NodeId node) {
    return (mask & (1 << members.indexOf(node))) != 0;
  }

  /**
   * Pauses replication to each follower whose disk is exhausted, as soon as that follower is
   * missing a record.
   *
   * <p>There is one exception. While the log rejects all records, the follower still receives the
   * records that were uncommitted when the rejection began. Otherwise a trim entry that follows
   * those records could not be committed. The follower keeps receiving them after a faster follower
   * has committed them, so that it does not miss the trim.
   */
  private void pauseExhaustedFollowers() {
    for (int i = 0; i < reports.length; i++) {
      boolean isPaused =
          reports[i].isExhausted()
              && reports[i].endOffset() < (blocksInternal ? committedEnd : tail.endOffset());
      core.role().setPaused(members.get(i), isPaused);
    }
  }

  private void rejectFor(int mask, boolean internalToo) {
    if (mask == blocking && internalToo == blocksInternal) {
      return;
    }
    blocking = mask;
    blocksInternal = internalToo;
    blockingIds = members.stream().filter(node -> isInMask(mask, node)).toList();
    accumulator.rejectRecords(blockingIds, internalToo);
    if (mask == 0) {
      log.info("accepts appends again");
    } else {
      log.warn(
          "rejects appends until disk space is freed: fullDisks=%s exhausted=%s"
              .formatted(blockingIds, internalToo));
    }
  }
}
