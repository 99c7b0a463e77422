package io.raftlog.internal.trim;

import io.raftlog.internal.log.BackgroundRead;
import io.raftlog.internal.log.LogEntry;
import io.raftlog.internal.log.Marks;
import io.raftlog.internal.log.ReplicaParts;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Reads the old entries of a log once, when it gets its first trim entry, to make their {@link
 * Marks}. The checkpoints before that entry have the format of older versions, without marks. Owned
 * by the loop thread; the storage is read on the catch-up executor, in steps, so that followers get
 * their turns.
 */
final class LogMeasurement {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ReplicaParts parts;
  private final BackgroundRead reads;
  private Marks measured = new Marks();

  private long loggedNanos;

  LogMeasurement(ReplicaParts parts, Executor reads, long nowNanos) {
    this.parts = parts;
    this.reads = new BackgroundRead(parts, reads);
    this.loggedNanos = nowNanos - PROGRESS_NANOS;
  }

  void work(long nowNanos) {
    long toIndex = parts.applier().marks().unmeasuredIndex();
    if (toIndex == 0 || !parts.applier().tables().trim().isUsed()) {
      return;
    }
    long fromIndex = measured.last().index() + 1;
    if (nowNanos - loggedNanos >= PROGRESS_NANOS) {
      loggedNanos = nowNanos;
      parts.log().info("reads its old entries to trim them: at " + fromIndex + " of " + toIndex);
    }
    reads.tryRead(fromIndex, this::add);
  }

  private void add(List<LogEntry> entries) {

    Marks marks = parts.applier().marks();
    long toIndex = marks.unmeasuredIndex();
    entries.stream()
        .filter(entry -> entry.index() <= toIndex)
        .forEach(entry -> measured.add(entry.header()));
    if (toIndex > 0 && measured.last().index() == toIndex) {
      marks.prepend(measured);
      measured = new Marks();
    }
  }
}
