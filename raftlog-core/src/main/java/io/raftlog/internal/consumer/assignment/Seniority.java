package io.raftlog.internal.consumer.assignment;

import io.raftlog.internal.consumer.call.Timings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which consumers a rebalance should prefer, so that a group's slices (its partitions) do
 * not bounce from one short-lived instance to the next, as in a crash loop.
 *
 * <p>For {@link Timings#DEPARTURE_COOLDOWN_NANOS} after a consumer leaves, <i>established</i>
 * consumers are preferred. A consumer is established if it joined no later than the consumer that
 * left, or has been in the group for {@link Timings#ESTABLISHED_NANOS}. Outside this cooldown,
 * every consumer counts as established. Used only by the timer thread on the leader.
 */
final class Seniority {

  /** When a consumer last left, and when that consumer had joined. */
  private record Departure(long leftNanos, long joinedNanos) {}

  private Map<Long, Long> joinedNanos = Map.of();
  private @Nullable Departure lastDeparture;

  void update(List<GroupMember> live, long nowNanos) {
    if (hasSameConsumers(live)) {
      return;
    }
    Map<Long, Long> next = new HashMap<>();
    live.forEach(each -> next.put(each.id(), joinedNanos.getOrDefault(each.id(), nowNanos)));
    joinedNanos.entrySet().stream()
        .filter(old -> !next.containsKey(old.getKey()))
        .mapToLong(old -> nowNanos - old.getValue())
        .min()
        .ifPresent(age -> lastDeparture = new Departure(nowNanos, nowNanos - age));
    joinedNanos = next;
  }

  private boolean hasSameConsumers(List<GroupMember> live) {
    for (GroupMember each : live) {
      if (!joinedNanos.containsKey(each.id())) {
        return false;
      }
    }
    return live.size() == joinedNanos.size();
  }

  boolean isEstablished(GroupMember consumer, long nowNanos) {
    long joined = joinedNanos.getOrDefault(consumer.id(), nowNanos);
    return lastDeparture == null
        || nowNanos - lastDeparture.leftNanos >= Timings.DEPARTURE_COOLDOWN_NANOS
        || joined - lastDeparture.joinedNanos <= 0
        || nowNanos - joined >= Timings.ESTABLISHED_NANOS;
  }
}
