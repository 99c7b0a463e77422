package io.raftlog.admin.internal.node;

import io.raftlog.ClusterStatus;
import io.raftlog.MemberStatus;
import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.internal.shared.MemberPoll;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.ReplicaNotice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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

  /**
   * The result of a poll.
   *
   * @param problems gives a member's problem, as a phrase that follows its id, or null if it has
   *     none
   */
  public record Polled(
      Function<NodeId, @Nullable String> problems, List<NodeView.Notice> notices) {}

  private MemberProblems() {}

  /** Polls the members for at most half of the request's remaining time. */
  public static Polled poll(RaftLogNode node, AdminCall request) throws IOException {
    if (NodeInternals.of(node).report().isCallbackExecutorStalled()) {
      // The poll would not complete. The status names the executor instead of the other members.
      return new Polled(member -> null, ownNotices(node));
    }
    long nanos = Math.min(MAX_WAIT_NANOS, request.remaining().toNanos() / 2);
    try {
      MemberPoll poll =
          ModuleWaits.get(NodeInternals.of(node).pollMembers(), nanos, TimeUnit.NANOSECONDS);
      return new Polled(problemsIn(poll.status())::get, viewsOf(poll.notices()));
    } catch (ExecutionException | TimeoutException e) {
      return new Polled(
          member -> "could not be checked by %s; query another member".formatted(node.id()),
          ownNotices(node));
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

  private static List<NodeView.Notice> ownNotices(RaftLogNode node) {
    return viewsOf(Map.of(node.id(), NodeInternals.of(node).notices()));
  }

  private static List<NodeView.Notice> viewsOf(Map<NodeId, List<ReplicaNotice>> byMember) {
    List<NodeView.Notice> views = new ArrayList<>();
    byMember.forEach(
        (member, notices) ->
            notices.forEach(notice -> views.add(NodeView.Notice.of(member, notice))));
    return views;
  }
}
