package io.raftlog.internal.replica.trim;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.append.Admission;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Marks a log that receives dead letters, so that a restarted node recognizes it whatever other
 * records it has. Owned by the loop thread.
 *
 * <p>A consumer claims its retention hold before it writes a dead letter, and the leader then
 * appends the marker. A new leader also looks for the writers' producer ids, because earlier builds
 * stored dead letters without a marker.
 */
final class DeadLetterMarker {
  private static final ControlRun.Claim CLAIM =
      new ControlRun.Claim(SubscriptionId.DEAD_LETTERS, 0, 1, Long.MAX_VALUE);

  private @Nullable PositionTable checkedTable;
  private long checkedChanges;
  private boolean hasSeenWriter;

  /** Appends the marker if the log needs one. Cheap unless a subscription's owner has changed. */
  void markIfNeeded(Admission admission) {
    PositionTable table = admission.tables().positions();
    // Each term of leadership has its own table.
    boolean isNewTerm = !table.equals(checkedTable);
    if (!hasSeenWriter && (isNewTerm || table.ownerChanges() != checkedChanges)) {
      checkedTable = table;
      checkedChanges = table.ownerChanges();
      hasSeenWriter =
          hasWriter(table.all().keySet())
              || (isNewTerm && hasWriter(admission.tables().producers().ids()));
    }
    if (hasSeenWriter && !table.logMarks().hasDeadLetters()) {
      admission.tryAppend(CLAIM);
    }
  }

  private static boolean hasWriter(Collection<?> ids) {
    return ids.stream().anyMatch(id -> DeadLetterSource.isWriter(id.toString()));
  }
}
