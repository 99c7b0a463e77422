package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The subscriptions of some kinds in a {@link PositionTable}, with the slices of each group
 * combined. Any thread may read.
 */
public final class Groups {
  private final Map<SubscriptionId, Subscribed> table;
  private final Predicate<SubscriptionKind> includes;

  Groups(Map<SubscriptionId, Subscribed> table, Predicate<SubscriptionKind> includes) {
    this.table = table;
    this.includes = includes;
  }

  public boolean isEmpty() {
    return entries().findAny().isEmpty();
  }

  /** The slices of all groups, sorted by name. */
  public List<SubscriptionId> slices() {
    return entries()
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(SubscriptionId::toString))
        .toList();
  }

  /** The lowest committed offset of each group, sorted by name. */
  public Map<String, Long> positions() {
    Map<String, Long> lowest = new TreeMap<>();
    entries().forEach(each -> lowest.merge(groupOf(each), each.getValue().position(), Math::min));
    return lowest;
  }

  /** The committed offsets of each group in slice order, sorted by name. */
  public Map<String, List<Long>> slicePositions() {
    Map<String, List<Long>> groups = new TreeMap<>();
    entries()
        .sorted(Comparator.comparingInt(slice -> slice.getKey().sliceIndex()))
        .forEach(
            slice ->
                groups
                    .computeIfAbsent(groupOf(slice), name -> new ArrayList<>())
                    .add(slice.getValue().position()));
    return groups;
  }

  /** The names of the groups in which a slice has run ahead of its committed offset. */
  public Set<String> withKeys() {
    return entries()
        .filter(each -> each.getValue().keys() != null)
        .map(Groups::groupOf)
        .collect(Collectors.toSet());
  }

  private Stream<Map.Entry<SubscriptionId, Subscribed>> entries() {
    return table.entrySet().stream().filter(each -> includes.test(each.getKey().kind()));
  }

  private static String groupOf(Map.Entry<SubscriptionId, Subscribed> slice) {
    return slice.getKey().group().toString();
  }
}
