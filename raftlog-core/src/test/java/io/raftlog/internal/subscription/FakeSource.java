package io.raftlog.internal.subscription;

import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.memory.ReadBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A fake log of empty records, with injectable failures. */
final class FakeSource implements RecordSource {
  /** The failures for the next calls. Each call consumes one. */
  final Deque<Throwable> failures = new ArrayDeque<>();

  final List<ReadOptions> reads = new ArrayList<>();

  /** Each read reserves one byte, so the held bytes equal the number of unreleased reads. */
  final ReadBudget budget = new ReadBudget(Long.MAX_VALUE);

  final List<ReadLease> leases = new ArrayList<>();

  int starts;
  long first;
  long retained;
  long end;
  private CompletableFuture<ReadResult> waiting = new CompletableFuture<>();
  private long waitsAt = -1;

  FakeSource(long first, long end) {
    this.first = first;
    this.end = end;
  }

  @Override
  public CompletableFuture<Long> firstOffset() {
    starts++;
    return failures.isEmpty()
        ? CompletableFuture.completedFuture(first)
        : CompletableFuture.failedFuture(failures.remove());
  }

  @Override
  public long endOffset() {
    return end;
  }

  @Override
  public CompletableFuture<ReadResult> read(long offset, ReadOptions options, ReadLease lease) {
    reads.add(options);
    leases.add(lease);
    var unused = budget.tryHold(lease, ReadBudget.Cost.of(1));
    if (!failures.isEmpty()) {
      return CompletableFuture.failedFuture(failures.remove());
    }
    if (offset < retained) {
      return CompletableFuture.failedFuture(new OffsetTrimmedException(offset, retained));
    }
    if (offset == end) {
      waiting = new CompletableFuture<>();
      waitsAt = offset;
      return waiting;
    }
    return CompletableFuture.completedFuture(result(offset, options.maxRecords()));
  }

  /** Returns the latest read that had to wait at the end of the log. */
  CompletableFuture<ReadResult> waiting() {
    return waiting;
  }

  void grow(long newEnd) {
    end = newEnd;
    waiting.complete(result(waitsAt, 1));
  }

  private ReadResult result(long offset, int most) {
    List<LogRecord> records = new ArrayList<>();
    while (records.size() < most && offset + records.size() < end) {
      records.add(record(offset + records.size()));
    }
    return new ReadResult(records, offset + records.size(), retained, end);
  }

  private static LogRecord record(long offset) {
    return new LogRecord(offset, 0, "p", offset, null, List.of(), ByteBuffer.allocate(0));
  }
}
