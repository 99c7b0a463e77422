package io.raftlog.admin.internal.protocol;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** The JSON form of a {@link io.raftlog.StatusLine}, with the log of its state machine. */
public record MachineLine(String log, String text, boolean warning) {
  private record Report(boolean isReady, List<MachineLine> lines) {
    long warnings() {
      return lines.stream().filter(MachineLine::warning).count();
    }
  }

  /** Returns the lines that need no action. */
  public static List<MachineLine> infos(Collection<NodeView> nodes) {
    return of(nodes).stream().filter(line -> !line.warning).toList();
  }

  public static List<Finding> warnings(Collection<NodeView> nodes) {
    return of(nodes).stream()
        .filter(MachineLine::warning)
        .map(line -> Finding.of("log %s: %s".formatted(line.log, line.text)))
        .toList();
  }

  /**
   * Returns one node's lines for each log. Prefers a ready node, whose state is current, and then
   * the node with the most warnings, because a restarted node may have forgotten their cause.
   */
  private static List<MachineLine> of(Collection<NodeView> nodes) {
    BinaryOperator<Report> better =
        BinaryOperator.maxBy(
            Comparator.comparing(Report::isReady).thenComparingLong(Report::warnings));
    Map<String, Report> byLog = new TreeMap<>();
    for (NodeView node : nodes) {
      node.machineLines().stream()
          .collect(Collectors.groupingBy(MachineLine::log))
          .forEach((log, lines) -> byLog.merge(log, new Report(node.ready(), lines), better));
    }
    return byLog.values().stream().flatMap(report -> report.lines().stream()).toList();
  }
}
