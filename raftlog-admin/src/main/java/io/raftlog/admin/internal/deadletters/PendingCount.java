package io.raftlog.admin.internal.deadletters;

import io.raftlog.RaftLog;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.io.IOException;

/**
 * The number of a consumer group's pending dead letters before an offset.
 *
 * @param uncounted the number of offsets that the scan's budget did not cover
 */
record PendingCount(long counted, long uncounted) {
  static PendingCount of(
      RaftLog deadLetterLog, DeadLetterSource source, long before, AdminCall request)
      throws IOException {
    ReplayProgress progress = ReplayProgress.of(deadLetterLog, source, request);
    long from = progress.firstOffset();
    long to = Math.min(before, from + ScanBudget.MAX_OFFSETS);
    ScanBudget budget = new ScanBudget(request);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    long count = 0;
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (budget.isSpent()) {
        to = letter.offset();
        break;
      }
      if (letter.source().equals(source) && progress.isPending(letter.offset())) {
        count++;
      }
    }
    return new PendingCount(count, before - to);
  }
}
