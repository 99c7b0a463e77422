package io.raftlog.micrometer;

import io.raftlog.GroupStatus;
import io.raftlog.internal.shared.Backlog.KeyAges;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Publishes gauges for one log's consumer groups that have waiting keys. Other groups have none of
 * these gauges. Only one thread at a time may use it.
 */
final class WaitingKeyMeters {
  private static final String GROUP = "subscription";

  private final KeyedGauges<String> counts;
  private final KeyedGauges<String> oldestOffsets;
  private final KeyedGauges<String> oldestAges;
  private final KeyedGauges<String> aheadOffsets;
  private final KeyedGauges<String> aheadLags;
  private final KeyedGauges<String> aheadLagTimes;

  WaitingKeyMeters(MeterGroup meters) {
    counts =
        KeyedGauges.byTag(meters, "raftlog.subscription.waiting.keys", "Keys that wait", GROUP);
    oldestOffsets =
        KeyedGauges.byTag(
            meters,
            "raftlog.subscription.waiting.offset",
            "Offset of the oldest waiting record",
            GROUP);
    oldestAges =
        KeyedGauges.ofMillis(
            meters, "raftlog.subscription.waiting.age", "Age of the oldest waiting record", GROUP);
    aheadOffsets =
        KeyedGauges.byTag(
            meters,
            "raftlog.subscription.ahead.position",
            "The offset that the keys that do not wait have reached",
            GROUP);
    aheadLags =
        KeyedGauges.byTag(
            meters, "raftlog.subscription.ahead.lag", "Lag of the keys that do not wait", GROUP);
    aheadLagTimes =
        KeyedGauges.ofMillis(
            meters,
            "raftlog.subscription.ahead.lag.time",
            "Lag of the keys that do not wait, as a time",
            GROUP);
  }

  void showGroups(List<GroupStatus> groups) {
    Map<String, GroupStatus.WaitingKeys> waiting = new HashMap<>();
    groups.forEach(group -> group.waitingKeys().ifPresent(keys -> waiting.put(group.name(), keys)));
    counts.show(valuesOf(waiting, keys -> (long) keys.count()));
    oldestOffsets.show(valuesOf(waiting, GroupStatus.WaitingKeys::oldestOffset));
    aheadOffsets.show(valuesOf(waiting, keys -> Collections.min(keys.aheadOffsets())));
    aheadLags.show(valuesOf(waiting, GroupStatus.WaitingKeys::aheadLag));
  }

  void showAges(Map<String, KeyAges> ages) {
    oldestAges.show(valuesOf(ages, each -> each.oldest().toMillis()));
    aheadLagTimes.show(valuesOf(ages, each -> each.aheadLag().toMillis()));
  }

  private static <T> Map<String, Long> valuesOf(Map<String, T> byGroup, Function<T, Long> value) {
    Map<String, Long> values = new HashMap<>();
    byGroup.forEach((name, each) -> values.put(name, value.apply(each)));
    return values;
  }
}
