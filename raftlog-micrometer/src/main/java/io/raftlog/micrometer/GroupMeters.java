package io.raftlog.micrometer;

import io.micrometer.core.instrument.Tags;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.internal.shared.Backlog;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishes gauges for one log's consumer groups: whether each group is paused, its lag per slice
 * and as a time, and its pending dead-letter records. Only one thread at a time may use it.
 */
final class GroupMeters {
  private static final String GROUP = "subscription";

  private final RaftLogs node;
  private final RaftLog log;
  private final KeyedGauges<String> paused;
  private final KeyedGauges<Tags> sliceLags;
  private final KeyedGauges<String> lagTimes;
  private final KeyedGauges<Tags> deadLetters;
  private final WaitingKeyMeters waitingKeys;

  /**
   * The backlog measurement in progress. The next refresh collects its result, so that a slow disk
   * delays no other gauge.
   */
  private @Nullable CompletableFuture<Backlog> measurement;

  GroupMeters(RaftLogs node, RaftLog log, MeterGroup meters) {
    this.node = node;
    this.log = log;
    paused =
        KeyedGauges.byTag(
            meters, "raftlog.subscription.paused", "1 if the consumer group is paused", GROUP);
    sliceLags =
        KeyedGauges.byTags(
            meters, "raftlog.subscription.slice.lag", "Offsets after the slice's committed offset");
    lagTimes =
        KeyedGauges.ofMillis(
            meters,
            "raftlog.subscription.lag.time",
            "Age of the record at the committed offset",
            GROUP);
    waitingKeys = new WaitingKeyMeters(meters);
    deadLetters =
        KeyedGauges.byTags(
            meters,
            "raftlog.subscription.dead.letters",
            "Dead letters that have not been replayed, skipped or trimmed");
  }

  void refresh(List<GroupStatus> groups, long endOffset) {
    showGroups(groups, endOffset);
    if (node instanceof RaftLogNode member && (measurement == null || measurement.isDone())) {
      if (measurement == null || measurement.isCompletedExceptionally()) {
        // No measurement is available. Remove the lag times but keep the dead-letter gauges, so
        // that a failed read does not clear an alert.
        lagTimes.show(Map.of());
        waitingKeys.showAges(Map.of());
      } else {
        showBacklog(member, ModuleWaits.join(measurement));
      }
      measurement =
          CompletableFuture.completedFuture(log.id())
              .thenCompose(NodeInternals.of(member)::backlog);
    }
  }

  private void showGroups(List<GroupStatus> groups, long end) {
    Map<String, Long> flags = new HashMap<>();
    Map<Tags, Long> lags = new HashMap<>();
    for (GroupStatus group : groups) {
      flags.put(group.name(), group.isPaused() ? 1L : 0L);
      List<Long> offsets = group.committedOffsets();
      if (offsets.size() > 1) {
        for (int slice = 0; slice < offsets.size(); slice++) {
          lags.put(
              Tags.of(GROUP, group.name(), "slice", Integer.toString(slice)),
              Math.max(0, end - offsets.get(slice)));
        }
      }
    }
    flags.keySet().removeIf(DeadLetter::isReplayBookmark);
    paused.show(flags);
    sliceLags.show(lags);
    waitingKeys.showGroups(groups);
  }

  private void showBacklog(RaftLogNode member, Backlog backlog) {
    Map<String, Long> millis = new HashMap<>();
    backlog.lagTimes().forEach((name, time) -> millis.put(name, time.toMillis()));
    lagTimes.show(millis);
    waitingKeys.showAges(backlog.keyAges());
    Map<Tags, Long> counts = new HashMap<>();
    backlog
        .deadLetters()
        .forEach(
            (source, groups) -> {
              if (member.findLog(source).isPresent()) {
                Tags logs = Tags.of("log", source, "dead.letter.log", log.id());
                groups.forEach((name, count) -> counts.put(logs.and(GROUP, name), count));
              }
            });
    deadLetters.show(counts);
  }

  void remove() {
    showGroups(List.of(), 0);
    lagTimes.show(Map.of());
    waitingKeys.showAges(Map.of());
    deadLetters.show(Map.of());
  }
}
