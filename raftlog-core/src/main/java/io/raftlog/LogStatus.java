package io.raftlog;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The state of a log's replica on one node, for people and health checks. A snapshot: all values
 * except the offsets, the peers and the disk are from the same moment. The offsets are never older
 * than the result of a read or an append on this node.
 *
 * @param role the replica's current role
 * @param term the Raft term
 * @param formed whether this replica knows that the log is formed. That happens once, when all
 *     members are present for the first time; until then there is no leader. Also false on a node
 *     whose storage was emptied, until it hears from the others
 * @param leader the leader that this replica knows. Empty until the log is formed; afterwards
 *     present while this node and a majority can reach the leader
 * @param voting whether this replica votes and counts towards a majority. False until the log is
 *     formed, on a learner, and on a node whose storage was emptied until its re-admission is
 *     complete. This is what the replica knows: if a disk was replaced and the old disk comes back,
 *     the value is true until the node learns that its vote is gone. So before you stop another
 *     node, make an append on this node, wait until it succeeds, and check this value again
 * @param startOffset the first offset that is retained
 * @param endOffset the end of what this node knows to be committed, exclusive
 * @param failure why the replica has stopped for good, if it has
 * @param caughtUp whether this node has everything that a leader reported as committed, or is at
 *     most an election timeout behind; false without a leader
 * @param storageDelay how long the oldest write of this node's storage has been waiting to become
 *     durable; zero if there is none. Milliseconds under load, seconds when a disk hangs
 * @param peers the other members, ordered by id; empty when the replica has stopped
 * @param disk the room on this node's disk; empty if its storage does not measure that
 * @param fullDisks the members whose full disks make this node refuse appends of records, ordered
 *     by id; empty while it takes them. Does not affect {@link #isReady}: reads and trims go on
 * @param formationId the random id that the log got when it was formed, the same on all nodes;
 *     empty until this node knows it. A log that is formed again, also from a backup, gets another.
 *     Store it with offsets that are kept outside the log
 */
public record LogStatus(
    Role role,
    long term,
    boolean formed,
    Optional<NodeId> leader,
    boolean voting,
    long startOffset,
    long endOffset,
    Optional<String> failure,
    boolean caughtUp,
    Duration storageDelay,
    List<PeerStatus> peers,
    Optional<DiskSpace> disk,
    List<NodeId> fullDisks,
    Optional<UUID> formationId) {
  /**
   * The {@link #storageDelay} from which on a node is not ready. 5 s: a working disk is faster,
   * even under load.
   */
  public static final Duration MAX_STORAGE_DELAY = Duration.ofSeconds(5);

  /** The roles of a replica. */
  public enum Role {
    /** Accepts appends and replicates them. */
    LEADER,
    /** Follows a leader, or waits for one. */
    FOLLOWER,
    /**
     * Stands for election, or asks in a pre-vote whether it could win one. Also a leader whose log
     * is not formed yet.
     */
    CANDIDATE,
    /** The replica has stopped for good. */
    FAILED,
    /** The node is closed. */
    CLOSED
  }

  /** Copies the lists. */
  public LogStatus {
    peers = List.copyOf(peers);
    fullDisks = List.copyOf(fullDisks);
  }

  /**
   * Creates the status of a replica that has no formation id.
   *
   * @param role the replica's current role; for details of each parameter see the record
   * @param term the Raft term
   * @param formed whether the log is formed
   * @param leader the known leader
   * @param voting whether this replica votes
   * @param startOffset the first offset that is retained
   * @param endOffset the end of what is committed, exclusive
   * @param failure why the replica has stopped for good, if it has
   * @param caughtUp whether this node has what is committed
   * @param storageDelay how long the oldest write has been waiting
   * @param peers the other members
   * @param disk the room on this node's disk
   * @param fullDisks the members whose full disks make this node refuse records
   */
  public LogStatus(
      Role role,
      long term,
      boolean formed,
      Optional<NodeId> leader,
      boolean voting,
      long startOffset,
      long endOffset,
      Optional<String> failure,
      boolean caughtUp,
      Duration storageDelay,
      List<PeerStatus> peers,
      Optional<DiskSpace> disk,
      List<NodeId> fullDisks) {
    this(
        role,
        term,
        formed,
        leader,
        voting,
        startOffset,
        endOffset,
        failure,
        caughtUp,
        storageDelay,
        peers,
        disk,
        fullDisks,
        Optional.empty());
  }

  /**
   * Creates the status of a replica that knows nothing about disk space.
   *
   * @param role the replica's current role; for details of each parameter see the record
   * @param term the Raft term
   * @param formed whether the log is formed
   * @param leader the known leader
   * @param voting whether this replica votes
   * @param startOffset the first offset that is retained
   * @param endOffset the end of what is committed, exclusive
   * @param failure why the replica has stopped for good, if it has
   * @param caughtUp whether this node has what is committed
   * @param storageDelay how long the oldest write has been waiting
   * @param peers the other members
   */
  public LogStatus(
      Role role,
      long term,
      boolean formed,
      Optional<NodeId> leader,
      boolean voting,
      long startOffset,
      long endOffset,
      Optional<String> failure,
      boolean caughtUp,
      Duration storageDelay,
      List<PeerStatus> peers) {
    this(
        role,
        term,
        formed,
        leader,
        voting,
        startOffset,
        endOffset,
        failure,
        caughtUp,
        storageDelay,
        peers,
        Optional.empty(),
        List.of());
  }

  /**
   * Creates the status of a replica that has caught up, whose storage is idle, and that has no
   * peers.
   *
   * @param role the replica's current role; for details of each parameter see the record
   * @param term the Raft term
   * @param formed whether the log is formed
   * @param leader the known leader
   * @param voting whether this replica votes
   * @param startOffset the first offset that is retained
   * @param endOffset the end of what is committed, exclusive
   * @param failure why the replica has stopped for good, if it has
   */
  public LogStatus(
      Role role,
      long term,
      boolean formed,
      Optional<NodeId> leader,
      boolean voting,
      long startOffset,
      long endOffset,
      Optional<String> failure) {
    this(
        role,
        term,
        formed,
        leader,
        voting,
        startOffset,
        endOffset,
        failure,
        true,
        Duration.ZERO,
        List.of());
  }

  /**
   * Whether this replica works without a restart: it works now, or waits for something that needs
   * no restart, such as other nodes, a leader or a hanging disk. False only when the replica has
   * stopped for good, see {@link #failure}, or its node is closed. For liveness probes use {@link
   * RaftLogNode#isAlive}, which checks all logs.
   *
   * @return whether the replica is alive
   */
  public boolean isAlive() {
    return role != Role.FAILED && role != Role.CLOSED;
  }

  /**
   * Whether this node can serve the log now: the log is formed, this node knows a leader, votes and
   * has caught up, and its storage is not stuck. Never true on a learner. For readiness probes use
   * {@link RaftLogNode#isReady}, which checks all logs and describes the configuration.
   *
   * @return whether the replica is ready
   */
  public boolean isReady() {
    return isAlive()
        && formed
        && leader.isPresent()
        && voting
        && caughtUp
        && storageDelay.compareTo(MAX_STORAGE_DELAY) < 0;
  }
}
