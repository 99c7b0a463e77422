package io.raftlog.admin.internal;

import io.raftlog.DiskSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of the cluster, which the console polls. It leaves out the details of each
 * replica, so that it stays small with many logs.
 *
 * @param readOnly whether the caller lacks the permission to make changes
 */
public record Overview(
    String node,
    long timeMillis,
    boolean readOnly,
    Findings findings,
    List<Member> members,
    List<Log> logs,
    List<Group> groups,
    List<GroupsView.DeadLetters> deadLetters,
    List<MachineLine> machineLines) {
  /** The PROBLEM, WARNING and WAITING lines of {@code raftlog status}. */
  public record Findings(List<Finding> problems, List<Finding> warnings, List<Finding> waiting) {}

  /** A member, and the number of logs that it leads. Only the queried member has a {@code disk}. */
  public record Member(
      String node,
      boolean connected,
      @Nullable String problem,
      long leads,
      @Nullable DiskSpace disk) {}

  /** The local replica of a log. */
  public record Log(
      String log,
      @Nullable String leader,
      boolean ready,
      long startOffset,
      long endOffset,
      @Nullable Long retainedBytes,
      @Nullable Long maxBytes) {}

  /** A {@link GroupsView.Group} with its consumers. */
  public record Group(
      String log,
      String name,
      boolean paused,
      @Nullable Long lagMillis,
      List<GroupsView.Slice> slices,
      List<NodeView.Consumer> consumers) {}

  public static Overview of(NodeView node, GroupsView groups, boolean isReadOnly, long timeMillis) {
    List<NodeView> nodes = List.of(node);
    List<Finding> problems =
        new ArrayList<>(
            NodeProblems.blockingUpdate(nodes, true).stream().map(Finding::of).toList());
    problems.addAll(NodeProblems.toleratedDuringUpdate(nodes, true));
    List<Finding> warnings = new ArrayList<>(MissingStateMachines.warnings(nodes));
    warnings.addAll(MachineLine.warnings(nodes));
    warnings.addAll(GroupWarnings.of(groups.withOnlyPendingDeadLetters(), nodes));
    return new Overview(
        node.node(),
        timeMillis,
        isReadOnly,
        new Findings(problems, warnings, Blockages.waits(nodes)),
        membersOf(node),
        node.logs().stream()
            .map(
                log ->
                    new Log(
                        log.log(),
                        log.leader(),
                        NodeProblems.isReady(node, log),
                        log.startOffset(),
                        log.endOffset(),
                        log.retainedBytes(),
                        log.retention() == null ? null : log.retention().maxBytes()))
            .toList(),
        groupsOf(node, groups),
        groups.deadLetters(),
        MachineLine.infos(nodes));
  }

  /**
   * Derives the member list from the peers of the local replicas, so that the list is available
   * even without a majority.
   */
  private static List<Member> membersOf(NodeView node) {
    Map<String, NodeView.Peer> peers = new TreeMap<>();
    Map<String, Long> leads = new HashMap<>();
    peers.put(node.node(), new NodeView.Peer(node.node(), true, null, null, false));
    for (NodeView.Log log : node.logs()) {
      log.peers().forEach(peer -> peers.merge(peer.node(), peer, Overview::lessHealthy));
      if (log.leader() != null) {
        leads.merge(log.leader(), 1L, Long::sum);
      }
    }
    DiskSpace disk =
        node.logs().stream()
            .map(NodeView.Log::disk)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return peers.values().stream()
        .map(
            peer ->
                new Member(
                    peer.node(),
                    peer.connected(),
                    peer.problem(),
                    leads.getOrDefault(peer.node(), 0L),
                    peer.node().equals(node.node()) ? disk : null))
        .toList();
  }

  private static NodeView.Peer lessHealthy(NodeView.Peer first, NodeView.Peer second) {
    if (!first.connected() || !second.connected()) {
      return first.connected() ? second : first;
    }
    return second.problem() == null || (second.polled() && first.problem() != null)
        ? first
        : second;
  }

  private static List<Group> groupsOf(NodeView node, GroupsView view) {
    Map<String, List<NodeView.Consumer>> consumers =
        node.logs().stream().collect(Collectors.toMap(NodeView.Log::log, Blockages::consumers));
    return view.groups().stream()
        .filter(group -> LetterHold.parse(group.name()).isEmpty())
        .map(
            group ->
                new Group(
                    group.log(),
                    group.name(),
                    group.paused(),
                    group.lagMillis(),
                    group.slices(),
                    consumers.getOrDefault(group.log(), List.of()).stream()
                        .filter(consumer -> consumer.name().equals(group.name()))
                        .toList()))
        .toList();
  }
}
