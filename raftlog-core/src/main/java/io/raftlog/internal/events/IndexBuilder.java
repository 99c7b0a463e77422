package io.raftlog.internal.events;

import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.support.Futures;
import io.raftlog.spi.KeyIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one open {@link KeyIndex} in step with its log: adds the rows of committed records, and
 * removes those of trimmed records. Owned by the {@link Indexer}'s thread. Its methods throw {@link
 * IndexFailure} if the index must be dropped.
 */
final class IndexBuilder {
  private final ReplicaBackend log;
  private final KeyIndex index;
  private final ReadOptions pageOptions;
  private final Runnable wakeUp;
  private final Consumer<LogRecord> onRecord;
  private final Labels labels = new Labels();
  private long startOffset;

  /** The end of the indexed records. Unlike the stored end, it passes internal records. */
  private long endOffset;

  private boolean isVerified;
  private boolean isSweeping;
  private @Nullable CompletableFuture<Boolean> verification;
  private @Nullable CompletableFuture<ReadResult> page;

  /**
   * Creates a builder, which runs {@code wakeUp} whenever {@link #step} can make progress.
   *
   * @param onRecord receives, on any thread, the last record of a stored index and each record that
   *     is added
   */
  IndexBuilder(
      ReplicaBackend log,
      KeyIndex index,
      int pageRecords,
      Runnable wakeUp,
      Consumer<LogRecord> onRecord) {
    this.pageOptions = ReadOptions.DEFAULT.withMaxRecords(pageRecords);
    this.log = log;
    this.index = index;
    this.wakeUp = wakeUp;
    this.onRecord = onRecord;
    this.startOffset = IndexFailure.guard(index::startOffset);
    this.endOffset = IndexFailure.guard(index::endOffset);
    this.isVerified = endOffset == 0;
  }

  long endOffset() {
    return endOffset;
  }

  /** Whether lookups may use the index, because it is known to belong to the log. */
  boolean isVerified() {
    return isVerified;
  }

  /** Whether a stored index cannot be verified, because all its records have been trimmed. */
  boolean isObsolete() {
    return !isVerified && endOffset <= range().startOffset();
  }

  KeyView.Range range() {
    // The log's start can move back after a crash, to records whose rows are already removed.
    return new KeyView.Range(index, labels, Math.max(startOffset, log.startOffset()), endOffset);
  }

  /**
   * Does a bounded amount of work.
   *
   * @return why the log could not be read, or null. The next step tries the same read again
   */
  @Nullable Throwable step() {
    if (!isVerified) {
      return verify();
    }
    long logEnd = log.endOffset();
    sweep(log.startOffset(), logEnd);
    if (page == null && endOffset < logEnd) {
      page = awaited(log.read(endOffset, pageOptions, null, null));
    }
    CompletableFuture<ReadResult> read = page;
    if (read == null || !read.isDone()) {
      return null;
    }
    page = null;
    Throwable failure = failureOf(read);
    if (failure == null) {
      add(ModuleWaits.join(read));
    } else if (!(failure instanceof OffsetTrimmedException)) {
      return failure;
    }
    if (endOffset < logEnd) {
      wakeUp.run();
    }
    return null;
  }

  private void add(ReadResult read) {
    List<KeyIndex.Row> rows = new ArrayList<>();
    LogRecord last = null;
    for (LogRecord record : read.records()) {
      // A trim may have moved the end offset while the page was being read.
      if (record.offset() >= endOffset) {
        labels.addRows(record, rows);
        onRecord.accept(record);
        last = record;
      }
    }
    if (last != null) {
      long end = last.offset() + 1;
      long checksum = Labels.checksum(last);
      IndexFailure.guard(
          () -> {
            index.add(rows, end, checksum);
            return end;
          });
    }
    endOffset = Math.max(endOffset, read.nextOffset());
  }

  /**
   * Skips the records that were trimmed before they were indexed. Also removes the rows of trimmed
   * records once they outnumber the others, so that each scan of the index frees half of it.
   */
  private void sweep(long logStart, long logEnd) {
    if (endOffset < logStart || (!isSweeping && logStart - startOffset > logEnd - logStart)) {
      startOffset = logStart;
      endOffset = Math.max(endOffset, logStart);
      isSweeping = true;
    }
    if (isSweeping) {
      isSweeping = IndexFailure.guard(() -> index.trim(startOffset));
    }
    if (isSweeping) {
      wakeUp.run();
    }
  }

  /**
   * Checks that a stored index ends with a record that the log has committed. After a start from
   * volume snapshots, the log keeps its formation id but may have other records at those offsets.
   */
  private @Nullable Throwable verify() {
    if (verification == null) {
      long checksum = IndexFailure.guard(index::endChecksum);
      long last = endOffset - 1;
      CompletableFuture<?> caughtUp =
          last < log.endOffset()
              ? CompletableFuture.completedFuture(null)
              : log.readEnd(MemberEvents.LINEARIZABLE);
      verification = awaited(caughtUp.thenCompose(done -> hasRecord(last, checksum)));
    }
    CompletableFuture<Boolean> check = verification;
    if (!check.isDone()) {
      return null;
    }
    verification = null;
    Throwable failure = failureOf(check);
    if (failure != null) {
      return failure;
    }
    if (!ModuleWaits.join(check)) {
      throw new IndexFailure("its last record is no longer in the log");
    }
    isVerified = true;
    wakeUp.run();
    return null;
  }

  private CompletableFuture<Boolean> hasRecord(long offset, long checksum) {
    if (offset < log.startOffset() || offset >= log.endOffset()) {
      return CompletableFuture.completedFuture(false);
    }
    return log.reader()
        .pick(new long[] {offset}, null)
        .thenApply(
            records -> {
              onRecord.accept(records.get(0));
              return Labels.checksum(records.get(0)) == checksum;
            });
  }

  private <T> CompletableFuture<T> awaited(CompletableFuture<T> future) {
    if (!future.isDone()) {
      var unused = future.whenComplete((value, thrown) -> wakeUp.run());
    }
    return future;
  }

  private static @Nullable Throwable failureOf(CompletableFuture<?> future) {
    Throwable thrown = Futures.failureOf(future);
    return thrown == null ? null : Futures.cause(thrown);
  }
}
