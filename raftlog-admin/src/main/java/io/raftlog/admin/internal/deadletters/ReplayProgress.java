package io.raftlog.admin.internal.deadletters;

import io.raftlog.RaftLog;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.util.Set;

/**
 * Which dead letters of a consumer group are still pending, according to the local replica of the
 * dead-letter log.
 *
 * @param firstOffset the offset before which all dead letters were replayed, discarded or trimmed
 * @param done the offsets that were replayed or discarded individually
 */
record ReplayProgress(long firstOffset, Set<Long> done) {
  static ReplayProgress of(RaftLog deadLetterLog, DeadLetterSource source, AdminCall request) {
    // Read the markers of individually replayed records before the bookmark, which stores the
    // progress of bulk replays. A replay first moves the bookmark and then removes the markers, so
    // the other order could report a replayed record as pending.
    Set<Long> done = new SingleReplays(deadLetterLog, source, request).done();
    String bookmark = source.bookmark();
    long first =
        deadLetterLog.subscriptions().stream()
            .filter(each -> each.name().equals(bookmark))
            .mapToLong(SubscriptionStatus::position)
            .findAny()
            .orElse(0);
    return new ReplayProgress(Math.max(first, deadLetterLog.status().startOffset()), done);
  }

  boolean isPending(long offset) {
    return offset >= firstOffset && !done.contains(offset);
  }
}
