package io.raftlog.internal.raft;

import io.raftlog.internal.raft.state.CoreConfig;

/**
 * Measures how far a leader's own storage is behind the commitIndex, which its followers can
 * advance without it (thesis §10.2.1). A small lag is normal: a commit waits only for the fastest
 * majority. A large lag means that the disk hangs, and that another node would lead better. Owned
 * by the loop thread.
 *
 * <p>The leader transfers its leadership when the entries that it has not stored reach four times
 * {@code maxInFlightBytes}, or when a committed entry is still not durable after four election
 * timeouts. A slow disk that keeps up causes no transfer. Leadership does not bounce back, because
 * a node can only become leader after writing its vote, which is queued behind all its entries.
 *
 * <p>Until the transfer (thesis §3.10), appends on this leader wait for up to one heartbeat
 * interval. If it is the only node that can reach both other nodes, no node can win an election
 * until its disk or the network recovers.
 */
final class StorageLag {
  /**
   * The maximum lag in bytes, as a multiple of {@link CoreConfig#maxUncommittedBytes}. Entries that
   * are not durable here are held in memory.
   */
  private static final int MAX_BYTES_FACTOR = 4;

  /**
   * The maximum number of election timeouts that a committed entry may take to become durable here.
   */
  private static final int MAX_ELECTION_TIMEOUTS = 4;

  private final RaftState state;

  /**
   * The index that this leader's own storage has to reach: the commit index at {@link #sinceNanos}.
   */
  private long index;

  private long sinceNanos;

  StorageLag(RaftState state, long nowNanos) {
    this.state = state;
    this.sinceNanos = nowNanos;
  }

  /** Whether the lag has reached its limit in bytes; the leader then accepts no more entries. */
  boolean isFull() {
    long kept = Math.min(state.commitIndex(), state.writes.durableIndex());
    return state.log.sizes().bytesAfter(kept)
        >= MAX_BYTES_FACTOR * state.config.maxUncommittedBytes();
  }

  /** Measures the lag, once per tick. Returns whether another node should lead. */
  boolean measure(long nowNanos) {
    if (state.writes.durableIndex() >= index) {
      index = state.commitIndex();
      sinceNanos = nowNanos;
    }
    long timeoutNanos = MAX_ELECTION_TIMEOUTS * state.config.electionTimeoutNanos();
    return isFull() || nowNanos - sinceNanos >= timeoutNanos;
  }
}
