package io.raftlog.internal.handles;

import io.raftlog.LogStatus;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeId;
import io.raftlog.PeerStatus;
import io.raftlog.internal.replica.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Implements one call of {@link io.raftlog.RaftLog#transferLeadership}. It polls the replica's
 * status for the outcome, so the event loop needs no state for the call. Immutable and thread-safe.
 */
public final class TransferCall {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The timeout of a transfer, in election timeouts: one for the target to catch up, and the rest
   * for the target's election.
   */
  private static final int ELECTION_TIMEOUTS = 4;

  private final Replica replica;
  private final List<NodeId> candidates;
  private final boolean hasExplicitTargets;
  private final ObjLongConsumer<Runnable> timer;
  private final Executor callbacks;
  private final CompletableFuture<NodeId> result = new CompletableFuture<>();

  /** Creates the call. {@code timer} runs a task after a delay in nanoseconds. */
  public TransferCall(
      Replica replica, List<String> ids, ObjLongConsumer<Runnable> timer, Executor callbacks) {
    this.replica = replica;
    this.candidates =
        ids.isEmpty()
            ? replica.status().peers().stream().map(PeerStatus::node).toList()
            : ids.stream().map(NodeId::new).toList();
    this.hasExplicitTargets = !ids.isEmpty();
    this.timer = timer;
    this.callbacks = callbacks;
  }

  public CompletableFuture<NodeId> start() {
    LogStatus status = replica.status();
    if (status.leader().filter(candidates::contains).isPresent()) {
      return CompletableFuture.completedFuture(status.leader().orElseThrow());
    }
    if (status.role() != LogStatus.Role.LEADER) {
      return reject("only the leader can transfer leadership", status);
    }
    List<NodeId> connected =
        status.peers().stream()
            .filter(PeerStatus::connected)
            .map(PeerStatus::node)
            .filter(candidates::contains)
            .toList();
    if (connected.isEmpty()) {
      return reject("no connected member among the candidates " + candidates, status);
    }
    replica.transferLeadership(connected, hasExplicitTargets);
    poll(ELECTION_TIMEOUTS * replica.config().core().electionTimeoutNanos());
    return result;
  }

  private CompletableFuture<NodeId> reject(String problem, LogStatus status) {
    return CompletableFuture.failedFuture(new IllegalStateException(describe(problem, status)));
  }

  private void poll(long remainingNanos) {
    LogStatus status = replica.status();
    if (status.leader().filter(candidates::contains).isPresent()) {
      callbacks.execute(() -> result.complete(status.leader().orElseThrow()));
    } else if (remainingNanos <= 0 || !status.isAlive()) {
      String problem =
          "none of %s has taken over; a new leader must vote and be up to date"
              .formatted(candidates);
      callbacks.execute(
          () -> result.completeExceptionally(new NoLeaderException(describe(problem, status))));
    } else {
      timer.accept(() -> poll(remainingNanos - POLL_NANOS), POLL_NANOS);
    }
  }

  private String describe(String problem, LogStatus status) {
    String leader = status.leader().map(NodeId::value).orElse("unknown");
    return "log %s: %s; the leader is %s".formatted(replica.config().logId(), problem, leader);
  }
}
