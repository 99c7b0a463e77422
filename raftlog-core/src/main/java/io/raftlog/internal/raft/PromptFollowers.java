package io.raftlog.internal.raft;

import io.raftlog.internal.support.Nanos;

/**
 * Chooses the followers that must sync a busy log's small entries immediately. These are the
 * <i>prompt</i> followers. A commit needs only a majority, so this class chooses just enough of
 * them to commit about as fast as the fastest majority would. The remaining, <i>spare</i> followers
 * receive the entries after their commit, and sync many of them together. Owned by the loop thread.
 *
 * <p>This only delays requests, as a network might, so it cannot affect safety. If a commit takes
 * too long, the log no longer counts as busy, and all followers receive their entries immediately.
 *
 * <p>The leader measures how long each member, including itself, takes to sync ({@link SyncTime}),
 * so a single slow or hung disk does not slow down commits. A spare follower receives its entries
 * in a <i>commit notice</i>, and applies them without responding. The notice is sent immediately if
 * a call on that follower is waiting, and otherwise within twice {@link #MAX_HOLD_NANOS}.
 *
 * <p>A follower relies on the leader to announce the commits of forwarded appends only after that
 * leader has sent it such a notice.
 */
final class PromptFollowers {
  /** The upper limit of {@link #holdNanos}: 8 ms. */
  private static final long MAX_HOLD_NANOS = 8_000_000;

  /** A log is busy after this many fast commits without a long pause between them. */
  private static final int BUSY_COMMITS = 32;

  /** The chosen majority may be this many times slower than the fastest majority. */
  private static final double TOLERANCE = 1.25;

  private final RaftState state;
  private final ReplicationTracker tracker;
  private final SyncTime ownSyncTime = new SyncTime();

  /** How long entries may be held back from a spare follower. */
  private final long holdNanos;

  /**
   * Each follower is prompt at least this often, which keeps its {@link SyncTime} current and
   * limits how long its copy stays unsynced.
   */
  private final long turnNanos;

  private long lastIndex;
  private long commitIndex;

  /**
   * When the wait for the next commit began: at the last commit or, if that left no entry
   * uncommitted, at the next append.
   */
  private long progressNanos;

  private int fastCommits;
  private boolean mayHold;

  PromptFollowers(RaftState state, ReplicationTracker tracker) {
    this.state = state;
    this.tracker = tracker;
    this.holdNanos = Math.min(MAX_HOLD_NANOS, state.config.heartbeatNanos() / 4);
    this.turnNanos = state.config.heartbeatNanos() / 2;
  }

  /** Records new entries, syncs and commits. Must be called before each pass over the followers. */
  void observe(long nowNanos) {
    ownSyncTime.observe(state.writes.durableIndex(), nowNanos);
    for (FollowerProgress follower : tracker.followers()) {
      follower.measureSyncTime(nowNanos);
    }
    if (nowNanos - progressNanos >= (lastIndex > commitIndex ? holdNanos : turnNanos)) {
      fastCommits = 0;
    }
    if (state.commitIndex() > commitIndex) {
      commitIndex = state.commitIndex();
      progressNanos = nowNanos;
      fastCommits = Math.min(BUSY_COMMITS, fastCommits + 1);
    }
    if (state.log.lastIndex() > lastIndex) {
      progressNanos = lastIndex > commitIndex ? progressNanos : nowNanos;
      lastIndex = state.log.lastIndex();
      choose(nowNanos);
    }
    mayHold = isBusy() && nowNanos - progressNanos < holdNanos;
  }

  private void choose(long nowNanos) {
    ownSyncTime.start(lastIndex, nowNanos);
    for (FollowerProgress follower : tracker.followers()) {
      if (!isBusy()
          || follower.forwardedIndex() > follower.promptIndex()
          || nowNanos - follower.promptNanos() >= turnNanos) {
        follower.makePrompt(lastIndex, nowNanos);
      }
    }
    if (isBusy()) {
      completeMajority(nowNanos);
    }
  }

  /** Makes the fastest spare followers prompt until the prompt members commit fast enough. */
  private void completeMajority(long nowNanos) {
    long own = ownSyncTime.expectedNanos(nowNanos);
    long best = tracker.quorumSyncNanos(own, follower -> true, nowNanos);
    long limit = (long) (best * TOLERANCE);
    while (tracker.quorumSyncNanos(own, this::isPrompt, nowNanos) > limit) {
      FollowerProgress fastest = null;
      for (FollowerProgress follower : tracker.followers()) {
        if (!isPrompt(follower)
            && (fastest == null
                || follower.expectedSyncNanos(nowNanos) < fastest.expectedSyncNanos(nowNanos))) {
          fastest = follower;
        }
      }
      if (fastest == null) {
        return;
      }
      fastest.makePrompt(lastIndex, nowNanos);
    }
  }

  private boolean isPrompt(FollowerProgress follower) {
    return follower.promptIndex() == lastIndex;
  }

  boolean isBusy() {
    return fastCommits == BUSY_COMMITS;
  }

  /** Whether the entries that have not been sent to a follower can be committed without it. */
  boolean isSpare(FollowerProgress follower) {
    return mayHold && follower.nextIndex() > follower.promptIndex();
  }

  /** Whether a spare follower must now receive the committed entries that it lacks. */
  boolean areEntriesDue(FollowerProgress follower, long nowNanos) {
    return follower.nextIndex() <= commitIndex
        && (follower.awaitsCommit() || nowNanos - follower.entriesSentNanos() >= holdNanos);
  }

  /** Returns the earlier of a deadline and the time at which all held entries must be sent. */
  long nextDeadlineNanos(long otherNanos) {
    // Keep the deadline even while no entry is held. Otherwise each new entry would move the
    // deadline earlier, and so wake the thread that waits for it.
    return mayHold ? Nanos.earlier(otherNanos, progressNanos + holdNanos) : otherNanos;
  }
}
