package io.raftlog.admin.internal.advice;

import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.NodeView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Combines the notices in the status of several nodes, each of which also reports those of the
 * other members.
 */
public final class Notices {
  private Notices() {}

  /** Returns a finding for each replica that has unreadable entries. */
  public static List<Finding> unreadable(Collection<NodeView> nodes) {
    return distinct(nodes)
        .filter(NodeView.Notice::isUnreadable)
        .map(notice -> Finding.of(notice.describe()))
        .toList();
  }

  /** Returns the progress of each log that a member is copying or indexing. */
  public static List<NodeView.Notice> progress(Collection<NodeView> nodes) {
    return distinct(nodes).filter(notice -> !notice.isUnreadable()).toList();
  }

  private static Stream<NodeView.Notice> distinct(Collection<NodeView> nodes) {
    Map<String, NodeView.Notice> byKey = new TreeMap<>();
    for (NodeView node : nodes) {
      if (node.notices() != null) {
        node.notices().forEach(notice -> byKey.put(notice.key(), notice));
      }
    }
    return byKey.values().stream();
  }
}
