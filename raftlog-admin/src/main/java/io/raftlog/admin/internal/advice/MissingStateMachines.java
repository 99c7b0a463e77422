package io.raftlog.admin.internal.advice;

import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.internal.shared.SuggestedCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the logs that are marked as having a state machine which some members do not run. Those
 * members accept no records from clients. This is only a warning until a member has rejected an
 * append, because the log may have no clients.
 */
final class MissingStateMachines {
  private MissingStateMachines() {}

  static List<Finding> problems(Collection<NodeView> nodes) {
    return findings(nodes, true);
  }

  static List<Finding> warnings(Collection<NodeView> nodes) {
    return findings(nodes, false);
  }

  private static List<Finding> findings(Collection<NodeView> nodes, boolean blocksClients) {
    Map<String, List<String>> membersByLog = new TreeMap<>();
    for (NodeView node : nodes) {
      for (NodeView.Log log : node.logs()) {
        if (!node.removed()
            && log.failure() == null
            && log.hasStateMachine()
            && !log.runsStateMachine()
            && log.blocksClients() == blocksClients) {
          membersByLog.computeIfAbsent(log.log(), first -> new ArrayList<>()).add(node.node());
        }
      }
    }
    return membersByLog.entrySet().stream()
        .map(each -> Finding.of(describe(each.getKey(), each.getValue(), blocksClients)))
        .toList();
  }

  private static String describe(String log, List<String> members, boolean blocksClients) {
    return "log %s has a state machine that is not running on %s%s. Start it there, or run `%s` if it was retired or started on this log by mistake"
        .formatted(
            log,
            String.join(", ", members),
            blocksClients ? ", so the appends of clients are rejected there" : "",
            SuggestedCommand.of("machine remove", log));
  }
}
