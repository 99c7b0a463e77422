package io.raftlog.internal.log;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Reads stored entries for a job of the loop, one read at a time. Owned by the loop thread. */
public final class BackgroundRead {
  private final ReplicaParts parts;
  private final Executor reads;
  private boolean isReading;

  public BackgroundRead(ReplicaParts parts, Executor reads) {
    this.parts = parts;
    this.reads = reads;
  }

  /**
   * Begins a read, unless one is under way. The job calls this in each round until it gets the
   * entries.
   */
  public void tryRead(long fromIndex, Consumer<List<LogEntry>> onLoop) {
    if (isReading) {
      return;
    }
    try {
      reads.execute(() -> read(fromIndex, onLoop));
      isReading = true;
    } catch (RejectedExecutionException e) {
      // The next round tries again.
    }
  }

  private void read(long fromIndex, Consumer<List<LogEntry>> onLoop) {
    try {
      List<LogEntry> entries =
          LogEntry.read(parts.storage(), fromIndex, parts.config().core().maxAppendBytes());
      parts
          .loop()
          .execute(
              () -> {
                isReading = false;
                onLoop.accept(entries);
              });
    } catch (Throwable e) {
      parts.loop().readFailed(fromIndex, e, () -> isReading = false);
    }
  }
}
