package io.raftlog.internal.core;

import io.raftlog.NodeId;
import io.raftlog.internal.core.state.CoreConfig;
import io.raftlog.internal.format.entry.Member;
import java.util.ArrayDeque;
import java.util.UUID;

/**
 * What the leader knows of one follower (§5.3, figure 2). Owned by the loop thread.
 *
 * <p>The leader first probes: it sends one request at a time until it finds where the logs match.
 * Then it pipelines requests, up to a bound, and nextIndex runs ahead of matchIndex.
 */
final class FollowerProgress {
  /** How requests are sent. */
  enum Mode {
    /**
     * One at a time: the matching index is not known, or the next entries are no longer in memory.
     */
    PROBE,
    /** Requests without entries: the logs have diverged, so entries would probably be rejected. */
    SEARCH,
    /** Pipelined, from the storage: the follower is too far away for one request at a time. */
    STREAM,
    /** Pipelined. */
    REPLICATE,
    /** Heartbeats only: the follower lacks entries that are trimmed, and gets a snapshot. */
    SNAPSHOT
  }

  /** At this slowness a probe may take eight election timeouts, and carries a 64th of the bytes. */
  private static final int MAX_SLOWNESS = 3;

  /**
   * Requests for a follower that catches up grow to this many times the normal size, or to half the
   * window if that is more.
   */
  private static final int MAX_GROWTH = 8;

  private record InFlight(long lastIndex, int bytes) {}

  private Member member;
  private Mode mode = Mode.PROBE;
  private long nextIndex;
  private long matchIndex;
  private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
  private long inFlightBytes;
  private long catchUpTarget = Long.MAX_VALUE;
  private boolean caughtUp;

  private boolean probeOutstanding;
  private long probeSentNanos;

  /** The id of the request that first carried the outstanding probe. */
  private long probeRequestId;

  /** Whether the outstanding probe was sent more than once. */
  private boolean probedAgain;

  /**
   * How slow the link is. Each step doubles the time that a probe may take, and quarters its size.
   */
  private int slowness;

  /** The size of the last request from the storage, as a multiple of the normal size. */
  private int growth = 1;

  /** The first entry of the outstanding probe. */
  private long probeFirstIndex;

  /** The last entry of the outstanding probe; 0 if not known, since the storage is read for it. */
  private long probeLastIndex;

  private int probeBytes;

  /** The streamed request whose entries are being read from the storage; 0 if there is none. */
  private long readRequestId;

  private long readBeganNanos;

  /** When the follower last answered in this term; initially the time of the leader's election. */
  long lastContactNanos;

  final Confirmation confirmation = new Confirmation();

  /** When a request was last sent to it, other than a heartbeat that overtakes entries. */
  long lastSentNanos;

  /** When a request was last sent to it that does not wait behind entries in flight. */
  long lastUnqueuedNanos;

  /** The highest request id that it has answered. */
  long ackedRequestId;

  /** Rejections of requests up to this id are stale. */
  long staleRequestId;

  /** Whether an append or a read on the follower's node waits for a commit. */
  boolean wantsCommit;

  /** Whether the last commit happened without this follower; see {@link SpareFollowers}. */
  boolean missedCommit;

  /** When entries were last pipelined to this follower. */
  long entriesSentNanos;

  /** Whether it leads only if it must; see {@link Reluctance}. */
  boolean isReluctant;

  /** Whether it gets no entries, because its disk has no room. */
  boolean isPaused;

  /** The commit index that was last sent to it. */
  long sentCommitIndex;

  FollowerProgress(Member member, long nextIndex, long nowNanos, long neverNanos) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.lastContactNanos = nowNanos;
    this.lastSentNanos = neverNanos;
    this.entriesSentNanos = neverNanos;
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

  /** Starts again from no knowledge: the node has restarted with an emptied storage. */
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
    probeOutstanding = false;
    readRequestId = 0;
    inFlight.clear();
    inFlightBytes = 0;
  }

  /** Sends no entries until the logs are found to match. The next heartbeat is due at once. */
  void search(long neverNanos) {
    mode = Mode.SEARCH;
    lastSentNanos = neverNanos;
  }

  void awaitSnapshot() {
    mode = Mode.SNAPSHOT;
  }

  boolean hasWindow(CoreConfig config) {
    return inFlight.size() < config.maxInflightRequests()
        && inFlightBytes < config.maxInflightBytes();
  }

  void sent(long lastIndex, int bytes, long nowNanos) {
    entriesSentNanos = nowNanos;
    noteUnqueued(nowNanos);
    onTheWay(lastIndex, bytes);
  }

  private void onTheWay(long lastIndex, int bytes) {
    inFlight.add(new InFlight(lastIndex, bytes));
    inFlightBytes += bytes;
    nextIndex = lastIndex + 1;
  }

  /**
   * The size of the next request whose entries are read from the storage. It doubles while such
   * requests are answered quickly. At the normal size, a follower gets less for each sync than a
   * busy log appends, and never catches up.
   */
  int nextCatchUpBytes(CoreConfig config, long nowNanos) {
    if (!continuesCatchUp()) {
      growth = 1;
    } else if (isQuick(config, nowNanos)) {
      long most = Math.max(MAX_GROWTH, config.maxInflightBytes() / 2 / config.maxAppendBytes());
      growth = (int) Math.min(2L * growth, most);
    }
    long grown = Math.min((long) growth * config.maxAppendBytes(), config.maxInflightBytes());
    return (int) Math.max(config.maxAppendBytes(), grown);
  }

  /** Whether the last probe was read from the storage, and has arrived. */
  private boolean continuesCatchUp() {
    return !probeOutstanding
        && slowness == 0
        && probeLastIndex == 0
        && probeFirstIndex > 0
        && matchIndex >= probeFirstIndex;
  }

  private boolean isQuick(CoreConfig config, long nowNanos) {
    return nowNanos - probeSentNanos < config.electionTimeoutNanos() / 2;
  }

  /**
   * Chooses between probing, streaming and pipelining from memory; called before entries are sent.
   * Streaming begins when a probe from the storage has arrived, but too slowly for probes to grow.
   * A read that fails is not reported, so streaming ends when a read takes an election timeout.
   */
  void chooseMode(CoreConfig config, long tailFromIndex, long nowNanos) {
    boolean isInMemory = nextIndex >= tailFromIndex;
    if (mode == Mode.REPLICATE && !isInMemory) {
      probeFrom(nextIndex);
    } else if (mode == Mode.PROBE) {
      boolean isPlaceFound = nextIndex == matchIndex + 1;
      if (!isInMemory && isPlaceFound && continuesCatchUp() && !isQuick(config, nowNanos)) {
        mode = Mode.STREAM;
        probeFirstIndex = 0; // after a loss, a new probe must arrive before streaming resumes
      }
    } else if (mode == Mode.STREAM) {
      if (readRequestId == 0 && isInMemory) {
        mode = Mode.REPLICATE;
      } else if (readRequestId > 0 && nowNanos - readBeganNanos >= config.electionTimeoutNanos()) {
        probeFrom(nextIndex);
      }
    }
  }

  /**
   * Begins a streamed request from nextIndex, if the window has room and no other one is being
   * read. Only the read shows where the request ends, and so where the next one begins.
   */
  boolean tryBeginRead(CoreConfig config, long requestId, long nowNanos) {
    if (readRequestId > 0 || !hasWindow(config)) {
      return false;
    }
    noteUnqueued(nowNanos);
    readRequestId = requestId;
    readBeganNanos = nowNanos;
    return true;
  }

  /** Notes where a request ends. Returns whether it is the streamed one that was being read. */
  boolean endRead(long requestId, long lastIndex, int bytes) {
    if (requestId != readRequestId) {
      return false;
    }
    readRequestId = 0;
    if (lastIndex >= nextIndex) {
      onTheWay(lastIndex, bytes);
    }
    return true;
  }

  /**
   * Notes that a probe is sent from nextIndex. A repeated probe is smaller: on a slow link,
   * full-size copies would delay all other messages.
   *
   * @return how many bytes of entries it may carry
   */
  int beginProbe(int maxBytes, long requestId, long nowNanos) {
    noteUnqueued(nowNanos);
    probedAgain = probeOutstanding;
    if (probedAgain) {
      boolean isThere = lastContactNanos - probeSentNanos > 0;
      slowness = isThere ? Math.min(slowness + 1, MAX_SLOWNESS) : 0;
    } else {
      probeRequestId = requestId;
    }
    probeOutstanding = true;
    probeSentNanos = nowNanos;
    probeFirstIndex = nextIndex;
    probeLastIndex = 0;
    return Math.max(1, maxBytes >> (2 * slowness));
  }

  /** Sets which entries the probe carries, if they are in memory. */
  void probeCarries(long lastIndex, int bytes) {
    probeLastIndex = lastIndex;
    probeBytes = bytes;
  }

  private void noteUnqueued(long nowNanos) {
    if (!hasEntriesInFlight()) {
      lastUnqueuedNanos = nowNanos;
    }
  }

  /**
   * Whether the outstanding probe may still be answered, so that the next one must wait. A probe
   * whose entries are read from the storage may take long, and answers to heartbeats do not show
   * whether it was lost. So the wait is limited. The limit doubles each time that a probe is
   * repeated to a follower that answers heartbeats, since that link is slow.
   */
  boolean awaitsProbe(long nowNanos, long patienceNanos) {
    return probeOutstanding && nowNanos - probeSentNanos < patienceNanos << slowness;
  }

  private void probeAnswered() {
    if (probeOutstanding && !probedAgain) {
      slowness = Math.max(0, slowness - 1);
    }
    probeOutstanding = false;
  }

  /**
   * Whether entries are in flight, which a request for the entries after them must not overtake.
   */
  boolean hasEntriesInFlight() {
    return probeOutstanding || !inFlight.isEmpty();
  }

  /**
   * Handles a successful response: the follower has the leader's log up to {@code match}, durably.
   * Begins to pipeline when all further entries are in memory.
   */
  void matched(long match, long requestId, long tailFromIndex) {
    // A match just before the probe does not show that the probe has arrived. A match further back
    // does not even confirm the index where the probe begins. Requests that were pipelined before
    // the probe may be answered after it was sent.
    boolean isProbeAnswered = match >= probeFirstIndex && requestId >= probeRequestId;
    boolean isPlaceFound = match >= nextIndex - 1;
    matchIndex = Math.max(matchIndex, match);
    if ((mode == Mode.SNAPSHOT || mode == Mode.SEARCH) && isPlaceFound) {
      mode = Mode.PROBE;
    }
    if (mode == Mode.PROBE
        && isPlaceFound
        && Math.max(nextIndex, matchIndex + 1) >= tailFromIndex) {
      mode = Mode.REPLICATE;
      if (probeOutstanding && probeLastIndex >= nextIndex) {
        onTheWay(probeLastIndex, probeBytes);
      }
      probeAnswered();
    } else if (isProbeAnswered) {
      probeAnswered();
    }
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    while (!inFlight.isEmpty() && inFlight.peek().lastIndex() <= matchIndex) {
      inFlightBytes -= inFlight.remove().bytes();
    }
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
}
