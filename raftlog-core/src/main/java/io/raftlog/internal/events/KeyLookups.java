package io.raftlog.internal.events;

import io.raftlog.internal.handles.KeyOffsets;
import io.raftlog.internal.support.TaskTimer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up keys for the reads that can scan the log instead. Unlike the calls of {@code Events},
 * these lookups use whatever the index has, and give up if it does not respond. Thread-safe.
 */
final class KeyLookups implements KeyOffsets {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Pending(CompletableFuture<Optional<Page>> result, long sinceNanos) {}

  private final Indexer indexer;
  private final TaskTimer timer;
  private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();

  /** Whether a lookup has timed out, and the index has not responded since. */
  private volatile boolean isHung;

  private volatile boolean isClosed;

  KeyLookups(Indexer indexer, TaskTimer timer) {
    this.indexer = indexer;
    this.timer = timer;
  }

  @Override
  public boolean covers(long offset) {
    return !isHung && offset < indexer.indexedOffset();
  }

  @Override
  public CompletableFuture<Optional<Page>> find(
      List<ByteBuffer> keys, long fromOffset, int maxRecords) {
    Pending lookup = new Pending(new CompletableFuture<>(), timer.nowNanos());
    pending.add(lookup);
    indexer.inspect(
        range -> {
          Page page = null;
          try {
            page = lookup.result.isDone() ? null : pageOf(range, keys, fromOffset, maxRecords);
          } finally {
            end(lookup, page);
          }
        });
    if (isClosed) {
      end(lookup, null);
    }
    return lookup.result;
  }

  private static @Nullable Page pageOf(
      KeyView.@Nullable Range range, List<ByteBuffer> keys, long fromOffset, int maxRecords) {
    if (range == null || fromOffset < range.startOffset() || fromOffset >= range.endOffset()) {
      return null;
    }
    long[] offsets = {};
    long toOffset = range.endOffset();
    for (ByteBuffer key : keys) {
      offsets =
          LongStream.concat(
                  Arrays.stream(offsets), range.of(key).records(fromOffset, toOffset, maxRecords))
              .sorted()
              .limit(maxRecords)
              .toArray();
      toOffset = offsets.length == maxRecords ? offsets[maxRecords - 1] + 1 : toOffset;
    }
    return new Page(offsets, toOffset);
  }

  private void end(Pending lookup, @Nullable Page page) {
    pending.remove(lookup);
    lookup.result.complete(Optional.ofNullable(page));
  }

  @Override
  public void onWrongRow(long offset) {
    indexer.onWrongRow(offset);
  }

  /** Ends the lookups that have timed out. Must be called periodically. */
  void tick() {
    long nowNanos = timer.nowNanos();
    for (Pending lookup : pending) {
      if (nowNanos - lookup.sinceNanos >= TIMEOUT_NANOS) {
        isHung = true;
        end(lookup, null);
        indexer.inspect(range -> isHung = false);
      }
    }
  }

  void close() {
    isClosed = true;
    pending.forEach(lookup -> end(lookup, null));
  }
}
