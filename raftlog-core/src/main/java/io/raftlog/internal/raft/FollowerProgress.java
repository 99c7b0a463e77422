package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.Invariants;
import io.raftlog.internal.support.Nanos;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * What the leader knows about one follower (§5.3, figure 2). Owned by the loop thread.
 *
 * <p>The leader first probes: it sends one request at a time until it finds where the logs match.
 * Then it pipelines requests, up to a bound, and nextIndex runs ahead of matchIndex. {@link
 * ProbeState}, {@link StreamState} and {@link InFlightWindow} hold the state of the modes, and
 * {@link #checkInvariants} states how they relate.
 */
final class FollowerProgress {
  /** How requests are sent. */
  enum Mode {
    /** One request at a time: the match index is unknown, or the next entries are not in memory. */
    PROBE,
    /** Requests without entries: the logs have diverged, so entries would probably be rejected. */
    SEARCH,
    /** Pipelined from storage, so that reading, sending and writing overlap. */
    STREAM,
    /** Pipelined from memory. */
    REPLICATE,
    /**
     * Heartbeats only: the follower needs entries that have been trimmed, so it gets a snapshot.
     */
    SNAPSHOT
  }

  private static final int MAX_UNSETTLED_BEATS = 20;

  private Member member;
  private Mode mode = Mode.PROBE;
  private long nextIndex;
  private long matchIndex;
  private final ProbeState probe = new ProbeState();
  private final StreamState stream = new StreamState();
  private final InFlightWindow window = new InFlightWindow();
  private long catchUpTarget = Long.MAX_VALUE;
  private boolean caughtUp;

  /** How many more heartbeat intervals the follower must stay caught up to count as settled. */
  private int unsettledBeats;

  /** When the follower last responded in this term; initially the time of the leader's election. */
  private long lastContactNanos;

  private final Confirmation confirmation = new Confirmation();

  /** When the last request was sent, not counting heartbeats that overtake entries. */
  private long lastSentNanos;

  /**
   * When the leader last sent a request that did not have to queue behind entries in flight.
   * Determines when the next heartbeat must overtake those entries.
   */
  private long lastUnqueuedNanos;

  /** The highest request id to which the follower has responded. */
  private long ackedRequestId;

  /**
   * The id of the last request that was sent before nextIndex last moved back. Rejections of
   * requests up to this id are ignored.
   */
  private long staleRequestId;

  /** Whether an append or a read on the follower's node waits for a commit. */
  private boolean wantsCommit;

  /**
   * The leader's last index just after it accepted the latest appends that this follower forwarded.
   * The follower is told of each commit immediately until it knows that this index is committed.
   */
  private long forwardedIndex;

  /**
   * Whether a read of the follower was just confirmed without heartbeats. An append request must
   * still precede the response, because only that request carries the commit index and the members'
   * lowest feature level.
   */
  private boolean hasNewRead;

  /** The last entry that the follower must sync immediately; see {@link PromptFollowers}. */
  private long promptIndex;

  /** When {@link #promptIndex} was last set. */
  private long promptNanos;

  private final SyncTime syncTime = new SyncTime();

  /** When entries were last pipelined to this follower. */
  private long entriesSentNanos;

  /** Whether the follower should lead only when no other node can; see {@link Reluctance}. */
  private boolean isReluctant;

  /** Whether replication to the follower is paused, because its disk is full. */
  private boolean isPaused;

  /** The commit index that was last sent to the follower. */
  private long sentCommitIndex;

  FollowerProgress(Member member, long nextIndex, long nowNanos, long neverNanos) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.lastContactNanos = nowNanos;
    this.lastSentNanos = neverNanos;
    this.entriesSentNanos = neverNanos;
    this.promptNanos = neverNanos;
    this.lastUnqueuedNanos = neverNanos;
  }

  NodeId node() {
    return member.node();
  }

  Member member() {
    return member;
  }

  long nextIndex() {
    return nextIndex;
  }

  long matchIndex() {
    return matchIndex;
  }

  Mode mode() {
    return mode;
  }

  long lastContactNanos() {
    return lastContactNanos;
  }

  long lastSentNanos() {
    return lastSentNanos;
  }

  long lastUnqueuedNanos() {
    return lastUnqueuedNanos;
  }

  long entriesSentNanos() {
    return entriesSentNanos;
  }

  long ackedRequestId() {
    return ackedRequestId;
  }

  long staleRequestId() {
    return staleRequestId;
  }

  long sentCommitIndex() {
    return sentCommitIndex;
  }

  long forwardedIndex() {
    return forwardedIndex;
  }

  long promptIndex() {
    return promptIndex;
  }

  long promptNanos() {
    return promptNanos;
  }

  boolean hasNewRead() {
    return hasNewRead;
  }

  boolean isReluctant() {
    return isReluctant;
  }

  boolean isPaused() {
    return isPaused;
  }

  /** See {@link Confirmation}. */
  OptionalLong confirmedNanos() {
    return confirmation.confirmedNanos();
  }

  void setPaused(boolean isPaused) {
    this.isPaused = isPaused;
  }

  void setReluctant(boolean isReluctant) {
    this.isReluctant = isReluctant;
  }

  /** Records a request that does not overtake the entries in flight. */
  void onRequestSent(long requestId, long commitIndex, long nowNanos) {
    lastSentNanos = nowNanos;
    sentCommitIndex = commitIndex;
    confirmation.onRequestSent(requestId, nowNanos);
  }

  /** Records a heartbeat that overtakes the entries in flight. */
  void onPriorityHeartbeatSent(long requestId, long nowNanos) {
    lastUnqueuedNanos = nowNanos;
    confirmation.onRequestSent(requestId, nowNanos);
  }

  /** Records a response, whether it is a success or a rejection. */
  void onResponse(long requestId, boolean wantsCommit, long nowNanos) {
    lastContactNanos = nowNanos;
    ackedRequestId = Math.max(ackedRequestId, requestId);
    confirmation.onResponse(requestId);
    this.wantsCommit = wantsCommit;
  }

  /** See {@link Quiescence#applyNodeHeartbeat}. */
  void onNodeHeartbeat(long heardNanos, long confirmedNanos) {
    lastContactNanos = Nanos.later(lastContactNanos, heardNanos);
    confirmation.confirm(confirmedNanos);
  }

  /** Postpones the next heartbeat as if a request had been sent at {@code coveredNanos}. */
  void postponeHeartbeat(long coveredNanos) {
    lastSentNanos = Nanos.later(lastSentNanos, coveredNanos);
  }

  void ignoreRejectionsUpTo(long requestId) {
    staleRequestId = requestId;
  }

  void onAppendsForwarded(long lastIndex) {
    forwardedIndex = lastIndex;
  }

  void onReadConfirmed() {
    hasNewRead = true;
  }

  void onDueRequestsSent() {
    hasNewRead = false;
  }

  /** Makes the follower sync the entries up to an index immediately, and times that sync. */
  void makePrompt(long lastIndex, long nowNanos) {
    promptIndex = lastIndex;
    promptNanos = nowNanos;
    syncTime.start(lastIndex, nowNanos);
  }

  void measureSyncTime(long nowNanos) {
    syncTime.observe(matchIndex, nowNanos);
  }

  long expectedSyncNanos(long nowNanos) {
    return syncTime.expectedNanos(nowNanos);
  }

  /** Resets the follower's progress, because its node has restarted with a wiped disk. */
  void becomeIncarnation(UUID newIncarnation, long lastIndex) {
    member = new Member(member.node(), newIncarnation);
    matchIndex = 0;
    ackedRequestId = 0;
    sentCommitIndex = 0;
    caughtUp = false;
    catchUpTarget = Long.MAX_VALUE;
    probeFrom(lastIndex + 1);
  }

  void probeFrom(long index) {
    mode = Mode.PROBE;
    nextIndex = Math.max(index, matchIndex + 1);
    probe.abandon();
    stream.endRead();
    window.clear();
  }

  /**
   * Begins the next probe with the last entry that seems to match, unless that entry is trimmed or
   * acknowledged. A restored member can let a term be used twice, so the follower compares the
   * entry with its own before it stores later entries. Pipelining waits for that comparison,
   * because a later request could otherwise overtake the probe.
   */
  void resendPreviousEntry(long baseIndex) {
    if (nextIndex - 1 > Math.max(baseIndex, matchIndex)) {
      nextIndex--;
      probe.includeResentEntry(nextIndex);
    }
  }

  /**
   * Switches to {@link Mode#SEARCH}, which sends no entries until the logs are found to match. The
   * next heartbeat is due immediately.
   */
  void beginSearch(long neverNanos) {
    mode = Mode.SEARCH;
    lastSentNanos = neverNanos;
  }

  void awaitSnapshot() {
    mode = Mode.SNAPSHOT;
  }

  /** Call this after a rejection, before the requests in flight are forgotten. */
  void shrinkWindow(CoreConfig config) {
    window.shrink(config);
  }

  boolean hasWindow(CoreConfig config) {
    return window.hasCapacity(config);
  }

  /** Whether the follower's node must be told of each new commit immediately. */
  boolean awaitsCommit() {
    return wantsCommit || forwardedIndex > sentCommitIndex;
  }

  /**
   * Whether the number and the bytes of the requests in flight are both below half of their limits.
   */
  boolean hasHalfWindow(CoreConfig config) {
    return window.isBelowHalf(config);
  }

  void sent(long lastIndex, int bytes, long nowNanos) {
    entriesSentNanos = nowNanos;
    recordUnqueued(nowNanos);
    addInFlight(lastIndex, bytes);
  }

  private void addInFlight(long lastIndex, int bytes) {
    window.add(lastIndex, bytes);
    nextIndex = lastIndex + 1;
  }

  /**
   * Returns the size of the next streamed request: twice what the log has grown by since the last
   * read, but at least the normal size, and at most the rest of the window. Only one read runs at a
   * time, so with a fixed size a follower might never catch up with a busy log.
   */
  int streamBytes(CoreConfig config, long grownBytes) {
    long wanted = Math.min(2 * grownBytes, config.maxInflightBytes() / 2);
    return (int) Math.min(Math.max(config.maxAppendBytes(), wanted), window.freeBytes(config));
  }

  /** The leader's last index when it last began to read entries for this follower. */
  long lastIndexAtRead() {
    return stream.lastIndexAtRead();
  }

  /** Records the leader's last index when a storage read begins; see {@link #streamBytes}. */
  void measureGrowthFrom(long lastIndex) {
    stream.measureGrowthFrom(lastIndex);
  }

  /**
   * Chooses between probing, streaming and pipelining from memory; called before entries are sent.
   * Streaming begins when a probe with entries from storage was acknowledged. The core is not told
   * when a storage read fails, so it falls back to probing if a read has not finished within an
   * election timeout.
   */
  void chooseMode(CoreConfig config, long tailFromIndex, long nowNanos) {
    boolean isInMemory = nextIndex >= tailFromIndex;
    if (mode == Mode.REPLICATE && !isInMemory) {
      probeFrom(nextIndex);
    } else if (mode == Mode.PROBE) {
      boolean isPlaceFound = nextIndex == matchIndex + 1;
      if (!isInMemory && isPlaceFound && probe.allowsStreaming(matchIndex)) {
        mode = Mode.STREAM;
        probe.onStreamingBegun();
      }
    } else if (mode == Mode.STREAM) {
      if (!stream.isReading() && isInMemory) {
        mode = Mode.REPLICATE;
      } else if (stream.hasReadTimedOut(nowNanos, config.electionTimeoutNanos())) {
        probeFrom(nextIndex);
      }
    }
  }

  /**
   * Begins the storage read for a streamed request from nextIndex, unless a request of the normal
   * size would exceed the in-flight limits, or another read is in progress. Reads cannot overlap,
   * because only a read's result shows where the next request begins.
   */
  boolean tryBeginRead(CoreConfig config, long requestId, long nowNanos) {
    boolean fits = window.isEmpty() || window.freeBytes(config) >= config.maxAppendBytes();
    if (stream.isReading() || !hasWindow(config) || !fits) {
      return false;
    }
    recordUnqueued(nowNanos);
    stream.beginRead(requestId, nowNanos);
    return true;
  }

  /**
   * Completes the storage read for a request, and records the last entry that the request carries.
   * Returns whether streaming was waiting for this read.
   */
  boolean endRead(long requestId, long lastIndex, int bytes) {
    probe.onEntriesFromStorage(requestId, lastIndex);
    if (requestId != stream.readRequestId()) {
      return false;
    }
    stream.endRead();
    if (lastIndex >= nextIndex) {
      addInFlight(lastIndex, bytes);
    }
    return true;
  }

  /**
   * Records that a probe is sent from nextIndex. A resent probe is smaller, because on a slow link
   * full-size copies would delay all other messages.
   *
   * @return the maximum bytes of entries that the probe may carry
   */
  int beginProbe(int maxBytes, long requestId, long nowNanos) {
    recordUnqueued(nowNanos);
    probe.begin(nextIndex, requestId, lastContactNanos, nowNanos);
    return probe.maxBytes(maxBytes);
  }

  /** Records the last index and the size of a probe whose entries come from memory. */
  void recordProbeEntries(long lastIndex, int bytes) {
    probe.onEntriesFromMemory(lastIndex, bytes);
  }

  private void recordUnqueued(long nowNanos) {
    if (!hasEntriesInFlight()) {
      lastUnqueuedNanos = nowNanos;
    }
  }

  /**
   * Whether the next probe must wait, because the outstanding probe has not timed out. A timeout is
   * needed because a probe with entries from storage may be slow, and heartbeat responses do not
   * show whether it was lost. The timeout doubles each time a probe is resent to a follower that
   * responds to heartbeats, since that indicates a slow link.
   */
  boolean awaitsProbe(long nowNanos, long timeoutNanos) {
    return probe.isAwaited(nowNanos, timeoutNanos);
  }

  /**
   * Whether entries are in flight to the follower. If so, a request that continues after them must
   * not overtake them.
   */
  boolean hasEntriesInFlight() {
    return probe.isOutstanding() || !window.isEmpty();
  }

  /**
   * Handles a successful response: the follower has the leader's log up to {@code match}, durably.
   * Begins to pipeline when all further entries are in memory.
   */
  void matched(long match, long requestId, long tailFromIndex) {
    // A match index just before the probe's first entry confirms where the logs match, but not that
    // the probe has arrived. A lower match index confirms neither.
    boolean isPlaceFound = match >= nextIndex - 1;
    matchIndex = Math.max(matchIndex, match);
    if ((mode == Mode.SNAPSHOT || mode == Mode.SEARCH) && isPlaceFound) {
      mode = Mode.PROBE;
    }
    boolean isPartial = probe.isPartialMatch(match);
    if (mode == Mode.PROBE
        && isPlaceFound
        && match >= probe.resentIndex()
        && !isPartial
        && Math.max(nextIndex, matchIndex + 1) >= tailFromIndex) {
      mode = Mode.REPLICATE;
      if (probe.isOutstanding() && probe.lastIndex() >= nextIndex) {
        addInFlight(probe.lastIndex(), probe.bytes());
      }
      probe.complete();
    } else if (probe.isAcknowledgedBy(match, requestId) && !isPartial) {
      probe.complete();
    }
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    window.acknowledge(matchIndex);
  }

  /**
   * Updates whether the follower has caught up: it has everything that was committed at the
   * previous call. Called once per heartbeat interval.
   */
  void measureCatchUp(long commitIndex) {
    caughtUp = matchIndex >= catchUpTarget;
    catchUpTarget = commitIndex;
  }

  boolean isCaughtUp() {
    return caughtUp;
  }

  /** Updates {@link #isSettled}. Called after each {@link #measureCatchUp}. */
  void measureSettling(boolean isResponding) {
    int beats = isResponding ? unsettledBeats + (caughtUp ? -1 : 1) : 0;
    unsettledBeats = Math.max(0, Math.min(MAX_UNSETTLED_BEATS, beats));
  }

  /**
   * Whether the follower has been caught up for as long as it was behind, up to a limit. Until then
   * its disk may be busy with other logs, and would delay the vote that a new leader must store.
   */
  boolean isSettled() {
    return unsettledBeats == 0;
  }

  /**
   * Checks what must hold between any two steps of the leader; see {@link RaftCore#checkProgress}.
   *
   * @param lastIndex the leader's last index
   * @param commitIndex the leader's commit index
   */
  void checkInvariants(CoreConfig config, long lastIndex, long commitIndex) {
    Invariants.check(
        matchIndex >= 0 && matchIndex < nextIndex,
        "matchIndex is negative or not below nextIndex",
        matchIndex,
        nextIndex);
    Invariants.check(
        nextIndex <= lastIndex + 1, "nextIndex is beyond the log", nextIndex, lastIndex);
    Invariants.check(
        promptIndex <= lastIndex, "promptIndex is beyond the log", promptIndex, lastIndex);
    Invariants.check(
        forwardedIndex <= lastIndex, "forwardedIndex is beyond the log", forwardedIndex, lastIndex);
    Invariants.check(
        sentCommitIndex <= commitIndex,
        "the sent commit index is above the leader's",
        sentCommitIndex,
        commitIndex);
    Invariants.check(
        mode == Mode.PROBE || !probe.isOutstanding(),
        "a probe is outstanding outside PROBE, at nextIndex",
        nextIndex);
    Invariants.check(
        mode == Mode.STREAM || !stream.isReading(),
        "a read is in progress outside STREAM, at nextIndex",
        nextIndex);
    if (mode == Mode.STREAM || mode == Mode.REPLICATE) {
      Invariants.check(
          !window.isEmpty() || nextIndex == matchIndex + 1,
          "nothing is in flight between matchIndex and nextIndex",
          matchIndex,
          nextIndex);
    } else {
      Invariants.check(
          window.isEmpty(),
          "requests are pipelined outside STREAM and REPLICATE, at nextIndex",
          nextIndex);
    }
    probe.checkInvariants(nextIndex);
    window.checkInvariants(config, matchIndex, nextIndex);
  }
}
