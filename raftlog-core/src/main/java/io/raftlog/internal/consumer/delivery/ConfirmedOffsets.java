package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.ExternalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads from the log how far a consumer group's {@link ExternalStore} has committed each slice. */
final class ConfirmedOffsets {
  private ConfirmedOffsets() {}

  /**
   * Returns a snapshot in the format of {@link ExternalStore.Expected#confirmed}. Any thread may
   * call this.
   *
   * @param count the group's current slice count
   */
  static Map<Integer, List<Long>> read(ConsumeCall call, int count) {
    PositionTable table = call.log().positions();
    List<GroupMarks.Progress> all = new ArrayList<>(table.marks().confirmedOf(call.group()));
    for (int index = 0; index < count; index++) {
      Subscribed slice = table.get(call.group().slice(index, count));
      all.add(new GroupMarks.Progress(count, index, slice == null ? 0 : slice.confirmed()));
    }
    Map<Integer, List<Long>> confirmed = new TreeMap<>();
    for (GroupMarks.Progress each : all) {
      List<Long> offsets =
          confirmed.computeIfAbsent(each.count(), n -> new ArrayList<>(Collections.nCopies(n, 0L)));
      offsets.set(each.index(), Math.max(offsets.get(each.index()), each.offset()));
    }
    confirmed.replaceAll((n, offsets) -> List.copyOf(offsets));
    return Collections.unmodifiableMap(confirmed);
  }
}
