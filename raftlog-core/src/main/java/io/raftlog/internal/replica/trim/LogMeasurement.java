package io.raftlog.internal.replica.trim;

import io.raftlog.internal.replica.log.BackgroundRead;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.shared.RateLimit;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Builds the {@link SparseIndex} of a log's old entries by reading them once. This is needed if an
 * earlier build wrote the checkpoint, because those builds store the index only for a trimmed log.
 * Owned by the loop thread. The storage is read in steps, because the background thread that reads
 * it also reads entries for lagging followers.
 *
 * <p>An unreadable entry is left out of the index. It is not repaired here, because a trim may be
 * meant to remove it.
 */
final class LogMeasurement {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ReplicaParts parts;
  private final BackgroundRead reads;
  private final RateLimit progress = new RateLimit(PROGRESS_NANOS);
  private SparseIndex measured = new SparseIndex();

  private long nextIndex = 1;

  LogMeasurement(ReplicaParts parts, Executor reads) {
    this.parts = parts;
    this.reads = new BackgroundRead(parts, reads, false);
  }

  void work(long nowNanos) {
    long toIndex = parts.applier().marks().unmeasuredIndex();
    if (toIndex == 0) {
      return;
    }
    if (progress.isDue(nowNanos)) {
      parts
          .log()
          .info(
              "reads its old entries once to measure its size: at %s of %s"
                  .formatted(nextIndex, toIndex));
    }
    reads.tryRead(nextIndex, this::add, cause -> advance(1));
  }

  private void add(List<LogEntry> entries) {
    long toIndex = parts.applier().marks().unmeasuredIndex();
    entries.stream()
        .filter(entry -> entry.index() <= toIndex)
        .forEach(entry -> measured.add(entry.header()));
    advance(entries.size());
  }

  private void advance(int entries) {
    nextIndex += entries;
    SparseIndex marks = parts.applier().marks();
    if (marks.unmeasuredIndex() > 0 && nextIndex > marks.unmeasuredIndex()) {
      marks.prepend(measured);
      measured = new SparseIndex();
      nextIndex = 1;
    }
  }
}
