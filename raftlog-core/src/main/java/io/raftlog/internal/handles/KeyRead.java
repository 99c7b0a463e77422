package io.raftlog.internal.handles;

import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.Slicing;
import io.raftlog.internal.support.TaskTimer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A read of one key. One scan covers a few megabytes of the log, or as much as the {@linkplain
 * IndexedReads key index} has, so the read repeats it until it has a record, or has reached the end
 * and waited there as long as its options say. Thread-safe.
 */
final class KeyRead {
  private final LogPort log;
  private final TaskTimer timer;
  private final ByteBuffer key;
  private final ReadOptions options;
  private final long deadlineNanos;
  private final CompletableFuture<ReadResult> result = new CompletableFuture<>();

  /** The scans that are due. Scans of cached entries complete at once, and must not recurse. */
  private final AtomicInteger dueScans = new AtomicInteger();

  private volatile @Nullable CompletableFuture<?> running;
  private volatile long nextOffset;

  /** The log's end at the first scan, or -1 before it. Later appends must not prolong the read. */
  private volatile long endOffset = -1;

  private KeyRead(LogPort log, TaskTimer timer, ByteBuffer key, long offset, ReadOptions options) {
    this.log = log;
    this.timer = timer;
    this.key = key;
    this.nextOffset = offset;
    this.options = options;
    this.deadlineNanos = timer.nowNanos() + LogReader.nanos(options.waitFor());
  }

  /** Starts a read. Completing or cancelling the future ends it. */
  static CompletableFuture<ReadResult> start(
      LogPort log, TaskTimer timer, ByteBuffer key, long offset, ReadOptions options) {
    KeyRead read = new KeyRead(log, timer, key, offset, options);
    var unused = read.result.whenComplete((found, thrown) -> read.cancelScan());
    read.scanNext();
    return read.result;
  }

  /** Scans once, so the result may be empty before the end of the log. */
  static CompletableFuture<ReadResult> scan(
      LogPort log, ByteBuffer key, long offset, ReadOptions options, @Nullable ReadLease lease) {
    SliceFilter filter =
        SliceFilter.ofKey(Slicing.hashOf(key.duplicate(), offset)).withKeys(List.of(key));
    return Futures.mapRead(
        ObservedReads.read(log, offset, options, lease, filter),
        found -> {
          // The read selects by hash, and keys can share a hash.
          List<LogRecord> records =
              found.records().stream().filter(record -> key.equals(record.key())).toList();
          return new ReadResult(
              records, found.nextOffset(), found.startOffset(), found.endOffset());
        });
  }

  private void scanNext() {
    if (dueScans.getAndIncrement() > 0) {
      return;
    }
    do {
      CompletableFuture<ReadResult> scan = scan(log, key, nextOffset, nextOptions(), null);
      running = scan;
      if (result.isDone()) {
        cancelScan();
      }
      var unused =
          scan.thenAccept(this::scanned)
              .exceptionally(
                  thrown -> {
                    result.completeExceptionally(Futures.cause(thrown));
                    return null;
                  });
    } while (dueScans.decrementAndGet() > 0);
  }

  /** Only the first scan needs the caller's consistency. The others must see what it has seen. */
  private ReadOptions nextOptions() {
    if (endOffset < 0) {
      return options;
    }
    return ReadOptions.DEFAULT
        .withMaxRecords(options.maxRecords())
        .withTimeout(options.timeout())
        .withAtLeast(Math.max(endOffset, nextOffset))
        .withWaitFor(Duration.ofNanos(nextOffset < endOffset ? 0 : remainingNanos()));
  }

  private long remainingNanos() {
    return Math.max(0, deadlineNanos - timer.nowNanos());
  }

  private void scanned(ReadResult found) {
    nextOffset = found.nextOffset();
    if (endOffset < 0) {
      endOffset = found.endOffset();
    }
    if (!found.records().isEmpty() || (nextOffset >= endOffset && remainingNanos() == 0)) {
      result.complete(found);
    } else if (!result.isDone()) {
      scanNext();
    }
  }

  private void cancelScan() {
    CompletableFuture<?> scan = running;
    if (scan != null) {
      scan.cancel(false);
    }
  }
}
