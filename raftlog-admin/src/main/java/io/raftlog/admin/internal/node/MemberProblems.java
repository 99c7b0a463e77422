package io.raftlog.admin.internal.node;

import io.raftlog.ClusterStatus;
import io.raftlog.MemberStatus;
import io.raftlog.ModuleWaits;
import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members for their health, because a member whose storage has failed or hangs is
 * still connected. Needs no leader. Thread-safe.
 */
public final class MemberProblems {
  /** A poll ends after a second, unless this node's own threads are blocked. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private MemberProblems() {}

  /**
   * Polls the members for at most half of the request's remaining time. Returns a function that
   * gives a member's problem, as a phrase that follows its id, or null if it has none.
   */
  public static Function<NodeId, @Nullable String> poll(RaftLogNode node, AdminCall request)
      throws IOException {
    if (node.isCallbackExecutorStalled()) {
      // The poll would not complete. The status names the executor instead of the other members.
      return member -> null;
    }
    long nanos = Math.min(MAX_WAIT_NANOS, request.remaining().toNanos() / 2);
    try {
      return problemsIn(ModuleWaits.get(node.members().status(), nanos, TimeUnit.NANOSECONDS))::get;
    } catch (ExecutionException | TimeoutException e) {
      return member -> "could not be checked by %s; query another member".formatted(node.id());
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }

  private static Map<NodeId, String> problemsIn(ClusterStatus status) {
    Map<NodeId, String> problems = new HashMap<>();
    for (MemberStatus member : status.members()) {
      // A learner need not respond in time: it may be far away, and no majority depends on it.
      if (member.connected() || member.voting()) {
        member.problem().ifPresent(why -> problems.put(member.node(), "is unhealthy: " + why));
      }
    }
    return problems;
  }
}
