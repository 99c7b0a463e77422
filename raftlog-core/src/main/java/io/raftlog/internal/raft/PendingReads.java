package io.raftlog.internal.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds linearizable reads until a quorum has confirmed the leader (thesis §6.4). Reads that are
 * requested during a round of heartbeats share the next round. Owned by the loop thread. The
 * callers of {@link RaftCore#requestRead} bound the number of reads.
 */
final class PendingReads {
  private List<Long> waiting = new ArrayList<>();
  private List<Long> inRound = new ArrayList<>();
  private long roundRequestId;
  private long roundReadIndex;

  void add(long readId) {
    waiting.add(readId);
  }

  boolean isEmpty() {
    return inRound.isEmpty() && waiting.isEmpty();
  }

  /** Whether a new round must be started. */
  boolean wantsRound() {
    return inRound.isEmpty() && !waiting.isEmpty();
  }

  /**
   * Starts a confirmation round, which ends when a quorum responds to {@code requestId} or a later
   * request.
   */
  void startRound(long requestId, long commitIndex) {
    inRound = waiting;
    waiting = new ArrayList<>();
    roundRequestId = requestId;
    roundReadIndex = commitIndex;
  }

  /** Releases the current round's reads if a quorum has responded to the round's request. */
  void confirmed(long requestId, List<Effects.ReadIndexResult> results) {
    if (inRound.isEmpty() || requestId < roundRequestId) {
      return;
    }
    for (long readId : inRound) {
      results.add(new Effects.ReadIndexResult(readId, roundReadIndex));
    }
    inRound = new ArrayList<>();
  }

  void fail(List<Effects.ReadIndexResult> results) {
    for (List<Long> reads : List.of(inRound, waiting)) {
      for (long readId : reads) {
        results.add(new Effects.ReadIndexResult(readId, -1));
      }
    }
    inRound = new ArrayList<>();
    waiting = new ArrayList<>();
  }
}
