package io.raftlog.admin.internal.advice;

import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.MachineLine;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Overview;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Composes the findings of the console, {@code raftlog status} and {@code raftlog subscriptions}.
 * The command line runs this class itself, because it combines the status of several nodes.
 */
public final class Diagnosis {
  private Diagnosis() {}

  /**
   * Returns all findings. The problems begin with those of {@link #blockingUpdate}.
   *
   * @param hasAllLogs whether each status lists all logs of its node
   */
  public static Overview.Findings of(
      Collection<NodeView> nodes, boolean hasAllLogs, GroupsView groups) {
    List<Finding> problems = new ArrayList<>(blockingUpdate(nodes, hasAllLogs));
    problems.addAll(NodeProblems.toleratedDuringUpdate(nodes, hasAllLogs));
    problems.addAll(Notices.unreadable(nodes));
    problems.addAll(Notices.blocked(nodes).stream().filter(f -> !problems.contains(f)).toList());
    List<Finding> warnings = new ArrayList<>(Notices.starved(nodes));
    warnings.addAll(Notices.untrimmed(nodes));
    warnings.addAll(MissingStateMachines.warnings(nodes));
    warnings.addAll(MachineLine.warnings(nodes));
    warnings.addAll(GroupWarnings.of(groups, nodes));
    List<Finding> waits = new ArrayList<>(Blockages.waits(nodes));
    Notices.progress(nodes).forEach(notice -> waits.add(Finding.of(notice.describe())));
    return new Overview.Findings(problems, warnings, waits);
  }

  /**
   * Returns only the problems for which a rolling update must wait. The update itself may fix the
   * other problems.
   *
   * @param hasAllLogs whether each status lists all logs of its node
   */
  public static List<Finding> blockingUpdate(Collection<NodeView> nodes, boolean hasAllLogs) {
    return NodeProblems.blockingUpdate(nodes, hasAllLogs).stream().map(Finding::of).toList();
  }

  /** Returns only the findings about consumer groups. */
  public static Overview.Findings ofGroups(Collection<NodeView> nodes, GroupsView groups) {
    return new Overview.Findings(
        Blockages.of(nodes), GroupWarnings.of(groups, nodes), Blockages.waits(nodes));
  }
}
