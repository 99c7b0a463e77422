package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import org.jspecify.annotations.Nullable;

/** The state of a follower, with or without a known leader. Owned by the loop thread. */
final class Follower implements Role {
  private final @Nullable NodeId leader;

  /**
   * The id of the write that makes the current term durable. No entry is acknowledged until that
   * write completes.
   */
  final long termWriteId;

  /** The last index up to which this log is known to match the log of this term's leader. */
  long verifiedIndex;

  /** The highest request id seen from this term's leader. */
  long requestId;

  /** The highest commit index received from this term's leader. */
  long leaderCommitIndex;

  /**
   * Whether the leader is still owed an acknowledgement, which is sent once the received entries
   * are durable.
   */
  boolean isResponsePending;

  /** The match index last sent to the leader. */
  long respondedIndex;

  /** Whether the last acknowledgement asked the leader to announce commits immediately. */
  boolean hasAskedForCommits;

  /**
   * Whether the leader is known to announce the commits of forwarded appends without being asked.
   * Set when the leader sends entries in a commit notice (an append request that needs no
   * response), because every raftlog version that sends such entries also announces these commits.
   */
  boolean isForwardingTracked;

  Follower(@Nullable NodeId leader, long termWriteId) {
    this.leader = leader;
    this.termWriteId = termWriteId;
  }

  @Override
  public Kind kind() {
    return Kind.FOLLOWER;
  }

  @Override
  public @Nullable NodeId leader() {
    return leader;
  }

  @Override
  public long leaderCommitIndex() {
    return leaderCommitIndex;
  }
}
