package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells which groups a log's seeks have changed, because only a group's own seek, pause or resume
 * ends its waits. Immutable.
 *
 * <p>Checkpoints do not keep this value, so a seek before the checkpoint counts for every group.
 * Stored waits survive that, because each seek renews the waiting keys of the other groups.
 *
 * @param last the index of the log's last seek, or 0 if it has had none
 * @param unattributed the index of the last seek whose group is not known, or 0
 * @param byGroup the index of each group's last seek after {@code unattributed}
 */
public record GroupSeeks(long last, long unattributed, Map<SubscriptionId, Long> byGroup) {
  public static final GroupSeeks NONE = unattributedUpTo(0);

  public GroupSeeks {
    byGroup = Map.copyOf(byGroup);
  }

  static GroupSeeks unattributedUpTo(long index) {
    return new GroupSeeks(index, index, Map.of());
  }

  /** Whether a group may have had a seek after the entry with the given index. */
  public boolean hasChanged(SubscriptionId group, long afterIndex) {
    return byGroup.getOrDefault(group, unattributed) > afterIndex;
  }

  GroupSeeks after(ControlRun.Seek seek, long index) {
    Map<SubscriptionId, Long> next = new HashMap<>(byGroup);
    if (seek.mode() == ControlRun.Seek.Mode.REMOVE) {
      next.remove(seek.group());
    } else {
      next.put(seek.group(), index);
    }
    // A seek can name a group that does not exist, so the table's limit does not bound the map.
    return next.size() > PositionTable.MAX_SUBSCRIPTIONS
        ? unattributedUpTo(index)
        : new GroupSeeks(index, unattributed, next);
  }
}
