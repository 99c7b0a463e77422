package io.raftlog.internal.handles;

import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.ReadResult;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a subscriber that started at the end of a lagging replica receives a record from
 * before its start. A member without a leader cannot know whether it lags, so the first record's
 * timestamp decides. Catching up first is no alternative: the subscriber would miss the records
 * that others append in the meantime. Thread-safe.
 */
final class StaleStartWarning {
  private static final Logger LOG = LoggerFactory.getLogger(StaleStartWarning.class);
  private static final long NONE = Long.MIN_VALUE;

  private final NodeId node;
  private final LogBackend log;
  private final TaskTimer timer;
  private final LongSupplier wallMillis;
  private final RateLimit limit = RateLimit.forWarnings();

  /** When a subscriber last started before the replica had caught up, until a record arrives. */
  private final AtomicLong uncheckedStartMillis = new AtomicLong(NONE);

  StaleStartWarning(NodeId node, LogBackend log, TaskTimer timer, LongSupplier wallMillis) {
    this.node = node;
    this.log = log;
    this.timer = timer;
    this.wallMillis = wallMillis;
  }

  void onStart() {
    // Readiness is the wrong test, because a learner is never ready, even if it has every record.
    if (!log.isRemote() && !log.status().caughtUp()) {
      uncheckedStartMillis.set(wallMillis.getAsLong());
    }
  }

  void onRead(CompletableFuture<ReadResult> read) {
    if (uncheckedStartMillis.get() != NONE) {
      var unused =
          read.thenAccept(page -> page.records().stream().findFirst().ifPresent(this::check));
    }
  }

  private void check(LogRecord first) {
    if (first.timestamp() <= uncheckedStartMillis.getAndSet(NONE)
        && limit.isDue(timer.nowNanos())) {
      LOG.warn(
          "node={} log={} a subscriber started at latest() before this member had caught up, so it receives old records from offset {} on; to receive only new records, start at the offset that endOffset(Consistency.LINEARIZABLE) returns",
          node,
          log.logId(),
          first.offset());
    }
  }
}
