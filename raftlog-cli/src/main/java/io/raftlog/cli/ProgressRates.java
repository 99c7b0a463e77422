package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Estimates the rate and the remaining time of the members' long work from successive statuses.
 * Owned by the main thread.
 */
final class ProgressRates {
  private static final int MAX_SHOWN = 3;

  private record Sample(NodeView.Notice notice, long nanos) {}

  /** The first sample of each piece of work, by its notice's key. */
  private final Map<String, Sample> firstSamples = new HashMap<>();

  /**
   * Records the current progress. Returns a suffix for a message that describes the largest pieces
   * of work, or an empty string.
   */
  String update(List<NodeView.Notice> progress, long nowNanos) {
    for (NodeView.Notice notice : progress) {
      // A smaller offset means that the work has started again.
      firstSamples.merge(
          notice.key(),
          new Sample(notice, nowNanos),
          (first, now) -> notice.offset() < first.notice().offset() ? now : first);
    }
    return progress.stream()
        .sorted(Comparator.comparingLong(NodeView.Notice::left).reversed())
        .limit(MAX_SHOWN)
        .map(notice -> "; " + notice.describe() + estimate(notice, nowNanos))
        .collect(Collectors.joining());
  }

  private String estimate(NodeView.Notice now, long nowNanos) {
    Sample first = firstSamples.get(now.key());
    if (first == null || first.nanos() == nowNanos) {
      return "";
    }
    double seconds = (nowNanos - first.nanos()) / 1e9;
    String rate =
        ", %s records/s".formatted(Math.round((now.offset() - first.notice().offset()) / seconds));
    // The log may grow meanwhile, so the time depends on how fast the remainder shrinks.
    long gained = first.notice().left() - now.left();
    if (gained <= 0) {
      return rate + ", time left unknown";
    }
    return "%s, about %s left"
        .formatted(rate, Values.age(1_000 * (long) Math.ceil(seconds * now.left() / gained)));
  }
}
