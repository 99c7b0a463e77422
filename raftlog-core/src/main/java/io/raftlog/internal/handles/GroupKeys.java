package io.raftlog.internal.handles;

import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.replica.tables.GroupSeeks;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.KeyStates;
import io.raftlog.internal.support.Slicing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a consumer group's stored waiting keys, for its status and for traces. Immutable.
 */
public final class GroupKeys implements KeyStates {
  private final List<GroupMarks.Progress> slices;
  private final List<GroupMarks.Progress> earlierSlices;
  private final SubscriptionId group;
  private final GroupSeeks seeks;

  /** Takes the snapshot of a group. */
  public GroupKeys(PositionTable table, String name) {
    group = SubscriptionId.of(name);
    List<GroupMarks.Progress> found = new ArrayList<>();
    for (Map.Entry<SubscriptionId, Subscribed> each : table.all().entrySet()) {
      SubscriptionId id = each.getKey();
      if (id.group().equals(group)) {
        Subscribed known = each.getValue();
        found.add(
            new GroupMarks.Progress(
                id.sliceCount(), id.sliceIndex(), known.position(), known.keys()));
      }
    }
    found.sort(Comparator.comparingInt(GroupMarks.Progress::index));
    slices = List.copyOf(found);
    earlierSlices = table.marks().progressOf(group);
    seeks = table.seeks();
  }

  /** Returns the summary, or empty if no key waits. {@code lagOf} gives the lag of an offset. */
  Optional<GroupStatus.WaitingKeys> summarize(LongUnaryOperator lagOf) {
    List<KeyProgress> stored =
        slices.stream().flatMap(slice -> Stream.ofNullable(slice.keys())).toList();
    List<Long> ahead = slices.stream().map(GroupMarks.Progress::ahead).toList();
    return stored.stream()
        .flatMap(keys -> keys.oldest().map(key -> toWait(keys, key)).stream())
        .min(Comparator.comparingLong(Wait::offset))
        .map(
            oldest ->
                new GroupStatus.WaitingKeys(
                    stored.stream().mapToInt(keys -> keys.keys().size()).sum(),
                    oldest.offset(),
                    oldest.nextAttempt(),
                    ahead,
                    lagOf.applyAsLong(Collections.min(ahead))));
  }

  @Override
  public boolean hasHandled(LogRecord record) {
    long hash = Slicing.hashOf(record.key(), record.offset());
    return Stream.concat(slices.stream(), earlierSlices.stream())
        .filter(slice -> hash % slice.count() == slice.index())
        .anyMatch(
            slice ->
                record.offset() < slice.offset() || isHandled(slice.keys(), hash, record.offset()));
  }

  private static boolean isHandled(@Nullable KeyProgress keys, long hash, long offset) {
    return keys != null && keys.isHandled(hash, offset);
  }

  @Override
  public Optional<Wait> waitOf(LogRecord record) {
    long hash = Slicing.hashOf(record.key(), record.offset());
    return slices.stream()
        .flatMap(slice -> Stream.ofNullable(slice.keys()))
        .flatMap(keys -> Stream.ofNullable(keys.find(hash)).map(key -> toWait(keys, key)))
        .findAny();
  }

  private Wait toWait(KeyProgress keys, KeyProgress.Key key) {
    boolean isDue = key.dueMillis() == 0 || seeks.hasChanged(group, keys.lastSeek());
    return new Wait(
        key.first(), isDue ? Optional.empty() : Optional.of(Instant.ofEpochMilli(key.dueMillis())));
  }
}
