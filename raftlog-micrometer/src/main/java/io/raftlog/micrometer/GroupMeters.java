package io.raftlog.micrometer;

import io.micrometer.core.instrument.Tags;
import io.raftlog.Backlog;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Publishes the backlog of one log's consumer groups. One thread at a time. */
final class GroupMeters {
  private static final String GROUP = "subscription";

  private final RaftLogs node;
  private final RaftLog log;

  private final KeyedGauges<String> lagTimes;
  private final KeyedGauges<Tags> deadLetters;

  /** The next refresh collects the result, so that a slow disk delays no other gauge. */
  private @Nullable CompletableFuture<Backlog> measurement;

  GroupMeters(RaftLogs node, RaftLog log, MeterGroup meters) {
    this.node = node;
    this.log = log;
    lagTimes =
        new KeyedGauges<>(
            name -> meters.another(GROUP, name),
            (row, millis) ->
                row.seconds(
                    "raftlog.subscription.lag.time",
                    "Age of the record at the committed offset",
                    () -> millis.doubleValue() / 1_000));
    deadLetters =
        KeyedGauges.byTags(
            meters,
            "raftlog.subscription.dead.letters",
            "Dead letters that have not been replayed, skipped or trimmed");
  }

  void refresh() {

    if (node instanceof RaftLogNode member && (measurement == null || measurement.isDone())) {
      if (measurement == null || measurement.isCompletedExceptionally()) {
        lagTimes.show(Map.of()); // A failed read must not end an alert for dead letters.
      } else {
        showBacklog(member, measurement.join());
      }
      measurement = CompletableFuture.completedFuture(log.id()).thenCompose(member::backlog);
    }
  }

  private void showBacklog(RaftLogNode member, Backlog backlog) {
    Map<String, Long> millis = new HashMap<>();
    backlog.lagTimes().forEach((name, time) -> millis.put(name, time.toMillis()));
    lagTimes.show(millis);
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

    lagTimes.show(Map.of());
    deadLetters.show(Map.of());
  }
}
