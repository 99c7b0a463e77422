package io.raftlog.internal.handles;

import io.raftlog.NodeId;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.TaskTimer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a subscriber starts at the end of a replica that may lag, because the subscriber then
 * receives old records. Catching up first is no alternative: the subscriber would miss the records
 * that others append in the meantime. Thread-safe.
 */
final class StaleStartWarning {
  private static final Logger LOG = LoggerFactory.getLogger(StaleStartWarning.class);

  private final NodeId node;
  private final LogBackend log;
  private final TaskTimer timer;
  private final RateLimit limit = RateLimit.forWarnings();

  StaleStartWarning(NodeId node, LogBackend log, TaskTimer timer) {
    this.node = node;
    this.log = log;
    this.timer = timer;
  }

  void maybeWarn(StartAt start) {
    // Readiness is the wrong test, because a learner is never ready, even if it has every record.
    if (start.kind() == StartAt.Kind.LATEST
        && !log.isRemote()
        && !log.status().caughtUp()
        && limit.isDue(timer.nowNanos())) {
      LOG.warn(
          "node={} log={} a subscriber starts at latest() while this member has no leader or is catching up, so it may receive old records from offset {} on; to receive only new records, start at the offset that endOffset(Consistency.LINEARIZABLE) returns",
          node,
          log.logId(),
          log.endOffset());
    }
  }
}
