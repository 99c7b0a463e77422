package io.raftlog.internal.node.schedule;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many logs of a node run an election concurrently. With a thousand concurrent
 * elections, the responses would arrive after the election timeout, and all elections would
 * restart. Used only by the event loop.
 *
 * <p>At most 64 logs request votes at a time, after a start or a failed election. A log with a
 * waiting call skips this queue.
 */
final class Campaigns {
  private static final int MAX_IN_PROGRESS = 64;

  private final Set<ScheduledLog> waiting = new LinkedHashSet<>();

  /**
   * The elections in progress, each with the deadline after which it no longer counts toward the
   * limit, even if no leader has been elected.
   */
  private final Map<ScheduledLog, Long> inProgress = new LinkedHashMap<>();

  /** Queues a log whose election timeout has expired. */
  void add(ScheduledLog log) {
    waiting.add(log);
  }

  /** The next log that may start its election, or null. */
  @Nullable ScheduledLog poll(long nowNanos) {
    if (waiting.isEmpty() && inProgress.isEmpty()) {
      return null;
    }
    inProgress
        .entrySet()
        .removeIf(
            campaign ->
                campaign.getKey().core.role().leader() != null
                    || nowNanos - campaign.getValue() >= 0);
    for (Iterator<ScheduledLog> logs = waiting.iterator();
        logs.hasNext() && inProgress.size() < MAX_IN_PROGRESS; ) {
      ScheduledLog log = logs.next();
      logs.remove();
      if (nowNanos - log.deadlineNanos >= 0) {
        inProgress.put(log, nowNanos + log.core.config().electionTimeoutNanos());
        return log;
      }
    }
    return null;
  }
}
