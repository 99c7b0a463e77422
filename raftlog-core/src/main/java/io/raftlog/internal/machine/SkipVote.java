package io.raftlog.internal.machine;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks which commands have been skipped, and casts this node's vote when a node proposes to skip
 * another command; see {@link Skips}. Used only by the apply thread.
 */
final class SkipVote {
  private static final long NO_COMMAND = -1;

  /**
   * The state of the latest vote.
   *
   * @param offset the offset of the last record that opened or ended a vote
   * @param commandOffset the offset of the command to skip, or {@link #NO_COMMAND} if the vote has
   *     ended
   * @param confirmed the ids of the members that have confirmed the skip
   */
  record Poll(long offset, long commandOffset, Set<String> confirmed) {}

  private final MachineLog log;
  private final SignalSender signals;
  private final SnapshotWriter writer;
  private final Set<Long> skipped = new HashSet<>();
  private volatile Poll poll = ended(-1);
  private CompletableFuture<Long> objection = CompletableFuture.completedFuture(0L);
  private long nextVoteNanos;

  SkipVote(MachineLog log, SignalSender signals, SnapshotWriter writer) {
    this.log = log;
    this.signals = signals;
    this.writer = writer;
    this.nextVoteNanos = log.ports.nowNanos();
  }

  private static Poll ended(long offset) {
    return new Poll(offset, NO_COMMAND, Set.of());
  }

  /** Returns the state of the latest vote. Any thread may call this. */
  Poll poll() {
    return poll;
  }

  boolean isSkipped(long offset) {
    return !skipped.isEmpty() && skipped.contains(offset);
  }

  /** Returns a copy of the offsets of the skipped commands. */
  Set<Long> skipped() {
    return Set.copyOf(skipped);
  }

  /** Records skips that were found in the log, and returns whether any is new. */
  boolean addSkipped(Collection<Long> offsets) {
    return skipped.addAll(offsets);
  }

  /** Forgets the open vote, before a restore reads the log again. */
  void reset() {
    poll = ended(-1);
  }

  void onSignal(Signal signal, long offset) {
    Poll open = poll;
    if (signal.kind() == Signal.Kind.SKIP_INTENT && !isSkipped(signal.number())) {
      poll = new Poll(offset, signal.number(), Set.of());
      nextVoteNanos = log.ports.nowNanos();
    } else if (signal.kind() == Signal.Kind.BEGIN || signal.kind() == Signal.Kind.SKIP) {
      poll = ended(offset);
    } else if (signal.kind() == Signal.Kind.CONFIRMATION && signal.number() == open.offset()) {
      Set<String> confirmed = new HashSet<>(open.confirmed());
      confirmed.add(signal.text());
      poll = new Poll(open.offset(), open.commandOffset(), confirmed);
    }
  }

  /** Whether a vote began before {@code offset} and has not ended yet. */
  boolean isOpenBefore(long offset) {
    return poll.commandOffset() != NO_COMMAND && poll.offset() < offset;
  }

  /**
   * Confirms the proposed skip if this node's state machine has stopped at or before the command to
   * skip. Returns whether this node's confirmation has yet to appear in the log.
   */
  boolean confirm(long stoppedOffset, long nowNanos) {
    Poll open = poll;
    boolean isDue =
        stoppedOffset <= open.commandOffset() && !open.confirmed().contains(log.self().value());
    if (isDue && signals.isIdle() && mayVote(nowNanos)) {
      signals.send(Signal.ofText(Signal.Kind.CONFIRMATION, open.offset(), log.self().value()));
    }
    return isDue;
  }

  /**
   * Objects to the proposed skip, because this node has applied the command successfully. The
   * objection consists of writing a snapshot. That takes the {@link SnapshotLease} away from the
   * node that proposed the skip, and lets the stopped state machines continue from the snapshot.
   * Returns whether a vote is open.
   */
  boolean object(long nowNanos) {
    boolean isDue = poll.commandOffset() != NO_COMMAND;
    if (isDue && objection.isDone() && mayVote(nowNanos)) {
      objection = new CompletableFuture<>();
      writer.request(objection);
    }
    return isDue;
  }

  private boolean mayVote(long nowNanos) {
    if (nowNanos - nextVoteNanos < 0) {
      return false;
    }
    nextVoteNanos = nowNanos + log.electionNanos();
    return true;
  }
}
