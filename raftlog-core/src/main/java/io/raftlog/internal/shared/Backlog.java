package io.raftlog.internal.shared;

import io.raftlog.ConsumerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The unfinished work in one log, as measured by {@link NodeInternals#backlog}.
 *
 * @param lagTimes for each subscription, the age of the first retained record at or after its
 *     committed offset, or zero if it has caught up. Omits the subscriptions that only track the
 *     replay of dead-letter records
 * @param keyAges the ages for each group that has waiting keys
 * @param deadLetters how many dead-letter records in this log have not been replayed, skipped or
 *     trimmed, by source log and then by consumer group. Unlike {@link ConsumerStatus#deadLetters},
 *     the counts survive restarts
 * @param storedSources the source logs in {@code deadLetters} that this node stores. They include
 *     logs that were removed from the builder, but no deleted logs
 */
public record Backlog(
    Map<String, Duration> lagTimes,
    Map<String, KeyAges> keyAges,
    Map<String, Map<String, Long>> deadLetters,
    Set<String> storedSources) {
  /**
   * The ages that go with {@link io.raftlog.GroupStatus.WaitingKeys}.
   *
   * @param oldest the age of the oldest waiting record
   * @param aheadLag the lag of the keys that do not wait, as a time
   */
  public record KeyAges(Duration oldest, Duration aheadLag) {}

  public Backlog {
    keyAges = Map.copyOf(keyAges);
    lagTimes = Map.copyOf(lagTimes);
    deadLetters =
        deadLetters.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    Map.Entry::getKey, each -> Map.copyOf(each.getValue())));
    storedSources = Set.copyOf(storedSources);
  }
}
