package io.raftlog.internal.handles;

import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.TaskTimer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves a member's reads that {@linkplain SliceFilter#keys name their keys}, for its own callers
 * and for clients. Such a read fetches only the entries that the key index names. Thread-safe.
 *
 * <p>The index only saves work. A read scans the log wherever the index is behind, has failed or
 * hangs, and wherever a scan is cheaper.
 */
record IndexedReads(LogReader reader, KeyOffsets index, TaskTimer timer, Callbacks callbacks) {
  private static final int MAX_PAGE_RECORDS = 1_024;

  /** A reader this close to the log's end scans the cached entries, which needs no other thread. */
  private static final int TAIL_OFFSETS = 1_024;

  /** A scan is used if the keys have more than one record in this many. */
  private static final int DENSE_OFFSETS = 8;

  /** Whether a read at an offset should ask the index. */
  boolean serves(long offset, SliceFilter filter) {
    return !filter.keys().isEmpty()
        && index.covers(offset)
        && (reader.endOffset() - offset > TAIL_OFFSETS || reader.cached(offset) == null);
  }

  CompletableFuture<ReadResult> read(
      long offset, ReadOptions options, @Nullable ReadLease lease, SliceFilter filter) {
    // Wait for the caller's consistency only once.
    ReadOptions local = ReadOptions.DEFAULT.withMaxRecords(options.maxRecords());
    CompletableFuture<Optional<ReadResult>> indexed =
        Futures.composeReads(
            reader.readEnd(options, timer.nowNanos()),
            end ->
                tryRead(offset, Math.min(options.maxRecords(), MAX_PAGE_RECORDS), lease, filter));
    return Futures.composeReads(
        indexed,
        found ->
            found
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> reader.read(offset, local, timer.nowNanos(), lease, filter)));
  }

  private CompletableFuture<Optional<ReadResult>> tryRead(
      long offset, int maxRecords, @Nullable ReadLease lease, SliceFilter filter) {
    // The caller's code must not run on the index's thread.
    return Futures.composeReads(
        Futures.unwrapped(index.find(filter.keys(), offset, maxRecords), callbacks),
        found ->
            found
                .filter(
                    page -> page.offsets().length <= (page.nextOffset() - offset) / DENSE_OFFSETS)
                .map(page -> tryPick(page, lease, filter))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  /** Leaves each failure to the scan, which waits for memory, and reports a trim at its offset. */
  private CompletableFuture<Optional<ReadResult>> tryPick(
      KeyOffsets.Page page, @Nullable ReadLease lease, SliceFilter filter) {
    CompletableFuture<List<LogRecord>> picked = reader.pick(page.offsets(), lease);
    return Futures.cancelling(
        picked,
        picked.handle(
            (records, thrown) ->
                thrown == null ? resultOf(page, records, filter) : Optional.empty()));
  }

  private Optional<ReadResult> resultOf(
      KeyOffsets.Page page, List<LogRecord> records, SliceFilter filter) {
    for (LogRecord record : records) {
      if (record.key() == null || !filter.keys().contains(record.key())) {
        index.onWrongRow(record.offset());
        return Optional.empty();
      }
    }
    long next =
        records.size() < page.offsets().length ? page.offsets()[records.size()] : page.nextOffset();
    return Optional.of(new ReadResult(records, next, reader.startOffset(), reader.endOffset()));
  }
}
