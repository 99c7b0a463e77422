package io.raftlog.internal.replica.log;

import io.raftlog.internal.replica.port.FailedRead;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Reads stored entries for a maintenance job, such as a corruption scan. The reads run one at a
 * time on a background thread, so that they do not block the event loop. Owned by the loop thread.
 */
public final class BackgroundRead {
  private final ReplicaParts parts;
  private final Executor reads;
  private final boolean repairs;
  private boolean isReading;

  /**
   * Creates the reader.
   *
   * @param repairs whether a corrupt entry is fetched from the other members
   */
  public BackgroundRead(ReplicaParts parts, Executor reads, boolean repairs) {
    this.repairs = repairs;
    this.parts = parts;
    this.reads = reads;
  }

  /**
   * Begins a read, unless one is in progress. The job calls this in each iteration of the event
   * loop until it gets the entries.
   *
   * @param unreadable called on the event loop instead of {@code onLoop} if the first entry cannot
   *     be read or repaired
   */
  public void tryRead(
      long fromIndex, Consumer<List<LogEntry>> onLoop, Consumer<Throwable> unreadable) {
    if (isReading) {
      return;
    }
    try {
      reads.execute(() -> read(fromIndex, onLoop, unreadable));
      isReading = true;
    } catch (RejectedExecutionException e) {
      // The executor is full. The job's next call tries again.
    }
  }

  private void read(
      long fromIndex, Consumer<List<LogEntry>> onLoop, Consumer<Throwable> unreadable) {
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
      Consumer<Throwable> giveUp =
          cause -> {
            isReading = false;
            unreadable.accept(cause);
          };
      FailedRead failed = new FailedRead(fromIndex, e, () -> isReading = false, giveUp);
      if (repairs || !LogEntry.isCorruption(e)) {
        parts.loop().readFailed(failed);
      } else {
        parts.loop().execute(() -> giveUp.accept(e));
      }
    }
  }
}
