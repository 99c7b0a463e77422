package io.raftlog.internal.core;

import io.raftlog.internal.support.Nanos;

/**
 * Batches the entries for followers that a busy log's commits do not wait for. A follower is
 * <i>spare</i> if the last commit happened without it, and no append or read on its node is
 * waiting. It receives several small entries in one request, and so needs only one fsync for them.
 * Owned by the loop thread.
 *
 * <p>This only delays requests, as a network might, so it cannot affect safety. Each batch ends
 * with an uncommitted entry, which the spare follower can help to commit. If it has become faster
 * than the others, it therefore stops being spare. If commits stall, the log is no longer busy, and
 * all followers receive their entries immediately.
 */
final class SpareFollowers {
  /**
   * The maximum time between two batches for a spare follower: 8 ms. A log counts as busy only
   * while its commits are closer together than the time between batches.
   */
  private static final long MAX_INTERVAL_NANOS = 8_000_000;

  /** A log is busy after this many commits in quick succession. */
  private static final int BUSY_COMMITS = 32;

  private final RaftState state;
  private final long intervalNanos;
  private long commitIndex;
  private long committedNanos;
  private int quickCommits;
  private boolean isHolding;

  SpareFollowers(RaftState state) {
    this.state = state;
    this.intervalNanos = Math.min(MAX_INTERVAL_NANOS, state.config.heartbeatNanos() / 4);
  }

  /** Records the progress of commits. Must be called before each pass over the followers. */
  void observe(Iterable<FollowerProgress> followers, long nowNanos) {
    isHolding = false;
    if (nowNanos - committedNanos >= intervalNanos) {
      quickCommits = 0;
    }
    if (state.commitIndex() > commitIndex) {
      commitIndex = state.commitIndex();
      committedNanos = nowNanos;
      quickCommits = Math.min(BUSY_COMMITS, quickCommits + 1);
      for (FollowerProgress follower : followers) {
        follower.missedCommit = follower.matchIndex() < commitIndex;
      }
    }
  }

  boolean isBusy() {
    return quickCommits == BUSY_COMMITS;
  }

  /**
   * Returns whether to delay a follower's unsent entries, so that they are sent in one batch with
   * later entries.
   */
  boolean tryHold(FollowerProgress follower, long nowNanos) {
    long lastIndex = state.log.lastIndex();
    boolean isBatchDue =
        lastIndex > commitIndex && nowNanos - follower.entriesSentNanos >= intervalNanos;
    boolean holds =
        isBusy()
            && follower.missedCommit
            && !follower.wantsCommit
            && follower.nextIndex() <= lastIndex
            && !isBatchDue;
    isHolding |= holds;
    return holds;
  }

  /** Returns the earlier of a deadline and the time at which held entries must be sent. */
  long nextDeadlineNanos(long otherNanos) {
    return isHolding ? Nanos.earlier(otherNanos, committedNanos + intervalNanos) : otherNanos;
  }
}
