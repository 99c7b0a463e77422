package io.raftlog.internal.machine;

import io.raftlog.AppendResult;
import io.raftlog.ProducerFencedException;
import io.raftlog.internal.support.Completions;
import io.raftlog.internal.support.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the calls of {@link io.raftlog.Replicated#skip}. An operator skips a command that
 * makes the state machine throw on every node, and may <i>overrule</i> members, whose confirmation
 * is then not required. Used only by the apply thread.
 *
 * <ol>
 *   <li>A background job acquires the {@link SnapshotLease}, checks that the newest snapshot
 *       precedes the command, and appends a {@link Signal.Kind#SKIP_INTENT}.
 *   <li>Each member votes ({@link SkipVote}). A state machine that has stopped at or before the
 *       command confirms. One that has applied the command objects by acquiring the lease and
 *       writing a snapshot. One that starts during the vote may have confirmed before its restart,
 *       so it serves no calls until its objection or the skip is in the log.
 *   <li>When all members have confirmed or are overruled by the caller, the job appends the skip
 *       under the lease. Unless a member is overruled, it first checks the {@link AppliedMark},
 *       which may be 6 election timeouts old after a crash.
 * </ol>
 *
 * <p>As a result, no snapshot between a command and its skip is ever committed, and every state
 * machine that applies the command also reads the skip.
 *
 * <p>A missing response does not count as consent, because an unreachable member may already have
 * returned a result for the command. Only an operator can accept the loss of that result, by naming
 * the member.
 */
final class Skips {
  /**
   * The time, in election timeouts, for which a skip waits for an objection from a member that the
   * caller has overruled.
   */
  private static final int OBJECTION_TIMEOUTS = 4;

  /**
   * The time, in election timeouts, within which all members that are not overruled must confirm a
   * skip.
   */
  private static final int CONFIRMATION_TIMEOUTS = 20;

  private record Call(
      long offset,
      Set<String> overruled,
      CompletableFuture<Void> future,
      CompletableFuture<?> job) {}

  private final MachineLog log;
  private final SkipVote vote;
  private final Completions completions;
  private final List<Call> calls = new ArrayList<>();

  Skips(MachineLog log, SkipVote vote, Completions completions) {
    this.log = log;
    this.vote = vote;
    this.completions = completions;
  }

  void request(
      long offset, Set<String> overruled, boolean hasStoppedThere, CompletableFuture<Void> future) {
    if (vote.isSkipped(offset)) {
      calls.add(new Call(offset, overruled, future, future));
    } else if (hasStoppedThere) {
      CompletableFuture<?> job =
          calls.stream()
              .filter(call -> call.offset() == offset && call.overruled().equals(overruled))
              .<CompletableFuture<?>>map(Call::job)
              .findFirst()
              .orElseGet(() -> log.inBackground(() -> agree(offset, overruled)));
      calls.add(new Call(offset, overruled, future, job));
    } else {
      completions.fail(
          future,
          rejection(
              "cannot skip offset %s: only the command that has stopped this node's state machine can be skipped; `raftlog machine` shows its offset"
                  .formatted(offset)));
    }
  }

  /**
   * Proposes a skip, waits for the members' confirmations, and appends the skip. Runs on the
   * background thread.
   */
  private AppendResult agree(long offset, Set<String> overruled) {
    claimIfUnclaimed(offset);
    try {
      SnapshotLease lease = new SnapshotLease(log);
      if (lease.snapshotOffset() > offset) {
        throw objection(offset);
      }
      long intent = log.await(lease.append(new Signal(Signal.Kind.SKIP_INTENT, offset))).offset();
      awaitConfirmations(offset, intent, overruled);
      if (overruled.isEmpty() && AppliedMark.offsetIn(log) > offset) {
        throw answered(offset);
      }
      return log.await(lease.append(new Signal(Signal.Kind.SKIP, offset)));
    } catch (ProducerFencedException e) {
      throw objection(offset);
    }
  }

  /**
   * Marks the log if the state machine has left it unmarked because it cannot decode the first
   * command. The lease needs the mark, and the operator's skip confirms that this is the right log.
   */
  private void claimIfUnclaimed(long offset) {
    if (log.snapshotOffset() != MachineLog.UNCLAIMED) {
      return;
    }
    log.checkOpen();
    if (log.startOffset() > 0) {
      throw rejection(
          "cannot skip offset %s: the log was trimmed before it had a state machine; use a new log"
              .formatted(offset));
    }
    log.claim(0);
  }

  private void awaitConfirmations(long offset, long intentOffset, Set<String> overruled) {
    long beganNanos = log.ports.nowNanos();
    while (true) {
      log.checkOpen();
      SkipVote.Poll poll = vote.poll();
      if (poll.offset() > intentOffset) {
        throw objection(offset);
      }
      Set<String> silent = new TreeSet<>(log.members());
      silent.removeIf(member -> poll.offset() == intentOffset && poll.confirmed().contains(member));
      long timeouts = (log.ports.nowNanos() - beganNanos) / log.electionNanos();
      if (silent.isEmpty() || (overruled.containsAll(silent) && timeouts >= OBJECTION_TIMEOUTS)) {
        return;
      }
      if (timeouts >= CONFIRMATION_TIMEOUTS) {
        silent.removeAll(overruled);
        throw unconfirmed(offset, silent);
      }
      log.ports.sleep(log.heartbeatNanos() / 2);
    }
  }

  private IllegalStateException objection(long offset) {
    return rejection(
        "another node has applied the command at offset %s, or is skipping it. If this state machine stays stopped, restart it so that it loads the other node's snapshot"
            .formatted(offset));
  }

  private IllegalStateException answered(long offset) {
    return rejection(
        "all members have stopped, but an earlier release has applied the command at offset %s. Skipping it would invalidate responses that callers have received, so deploy code that can apply it. To skip it anyway, overrule any member with `raftlog machine skip --overrule`"
            .formatted(offset));
  }

  private IllegalStateException unconfirmed(long offset, Set<String> silent) {
    return rejection(
        "the members %s have not confirmed that they have stopped at the command at offset %s, so nothing was skipped. They may be down or busy, or run no state machine. Retry when they are running, or overrule them with `raftlog machine skip --overrule`, which invalidates their responses from that command on"
            .formatted(silent, offset));
  }

  private IllegalStateException rejection(String text) {
    return new IllegalStateException(log.message(text));
  }

  /** Completes the calls whose skip has succeeded or failed. */
  void work(MachineFeed.@Nullable Stop stop) {
    calls.removeIf(call -> tryFinish(call, stop != null && stop.offset() == call.offset()));
  }

  private boolean tryFinish(Call call, boolean isStoppedThere) {
    // Also succeed if the skip was appended and this state machine is past the command. It may have
    // continued from a later snapshot, in which case it never reads the skip record.
    boolean isAgreed = call.job().isDone() && !call.job().isCompletedExceptionally();
    if (vote.isSkipped(call.offset()) || (isAgreed && !isStoppedThere)) {
      completions.add(() -> call.future().complete(null));
      return true;
    }
    Throwable failure = Futures.failureOf(call.job());
    if (failure != null) {
      completions.add(() -> call.future().completeExceptionally(failure));
    }
    return failure != null;
  }
}
