package io.raftlog.internal.handles.consume;

import io.raftlog.Batch;
import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.support.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for the slices of one consumer. Slices that are close to each other share a read.
 * One that is slow or blocked falls behind and reads for itself, so it holds up no other. Owned by
 * the consumer's serial tasks.
 */
final class SliceReads {
  private static final int READ_RECORDS = ConsumeOptions.MAX_BATCH;
  private static final ReadOptions READ =
      ReadOptions.DEFAULT.withMaxRecords(READ_RECORDS).withWaitFor(Duration.ofHours(1));

  /** A slice with fewer chunks causes a read. */
  private static final int FEW_CHUNKS = 2;

  /** A slice with so many chunks takes no more. */
  private static final int MAX_CHUNKS = 4;

  /** Records that are handled sooner may use the reserve of the node's budget. */
  private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A consumer that holds this many bytes reads only for a handler thread that has nothing to do.
   */
  private static final long READ_AHEAD_BYTES = 8 << 20;

  /** One read. Its records count in the node's budget until the last slice is done with them. */
  private final class Read {
    final ReadLease lease =
        new ReadLease(
            heldBytes < READ_AHEAD_BYTES / 4 ? kind : ReadLease.Kind.SLOW,
            full -> waitsForMemory = true);
    final long from;
    final CompletableFuture<ReadResult> result;
    int users = 1;
    long arrivedNanos;
    long bytes;
    volatile boolean waitsForMemory;

    /** When the log was first seen to have records for this read. */
    OptionalLong dueNanos = OptionalLong.empty();

    Read(long from) {
      this.from = from;
      this.result = call.ports().read(call.log(), from, READ, lease);
    }

    boolean serves(Slice slice) {
      return slice.cursor >= from && slice.cursor - from < READ_RECORDS;
    }

    void release() {
      if (--users == 0) {
        heldBytes -= bytes;
        lease.release();
        kind =
            call.nowNanos() - arrivedNanos < PROMPT_NANOS
                ? ReadLease.Kind.PROMPT
                : ReadLease.Kind.SLOW;
      }
    }
  }

  private final ConsumeCall call;
  private final Collection<Slice> slices;
  private final Runnable wakeUp;
  private final List<Read> underWay = new ArrayList<>();
  private ReadLease.Kind kind = ReadLease.Kind.SLOW;
  private long heldBytes;

  SliceReads(ConsumeCall call, Collection<Slice> slices, Runnable wakeUp) {
    this.call = call;
    this.slices = slices;
    this.wakeUp = wakeUp;
  }

  /** Hands the records of the finished reads to the slices. */
  void collect() {
    for (Read read : List.copyOf(underWay)) {
      if (read.result.isDone()) {
        ended(read);
      }
    }
  }

  /**
   * Returns why a read of records that the log has is overdue, or null. To be called on each tick.
   */
  @Nullable String stall(long nowNanos) {
    for (Read read : underWay) {
      if (read.from < call.log().endOffset() && !read.result.isDone()) {
        long dueNanos = read.dueNanos.orElse(nowNanos);
        read.dueNanos = OptionalLong.of(dueNanos);
        if (nowNanos - dueNanos >= Stalls.SLOW_NANOS
            && slices.stream()
                .anyMatch(
                    slice -> slice.isIdle() && slice.chunks.isEmpty() && read.serves(slice))) {
          return read.waitsForMemory
              ? "a read has waited 10 s for memory that slow handlers hold; lower their withThreads, or increase the heap"
              : "a read has not completed for 10 s; check this instance's network, disk and callback executor";
        }
      }
    }
    return null;
  }

  /** Begins the reads that are needed, and cancels the others. */
  void fetch(int freeThreads) {
    for (Read read : List.copyOf(underWay)) {
      if (slices.stream().noneMatch(slice -> slice.takesRecords() && read.serves(slice))) {
        underWay.remove(read);
        read.result.cancel(false);
        read.lease.release();
      }
    }
    slices.stream()
        .filter(slice -> slice.takesRecords() && hasSpace(slice, FEW_CHUNKS))
        .filter(slice -> heldBytes < READ_AHEAD_BYTES || freeThreads > 0)
        .sorted(Comparator.comparingLong(slice -> slice.cursor))
        .forEach(this::fetchFor);
  }

  private boolean hasSpace(Slice slice, int chunks) {
    return slice.chunks.size() < (heldBytes < READ_AHEAD_BYTES ? chunks : 1);
  }

  private void fetchFor(Slice slice) {
    if (underWay.stream().noneMatch(read -> read.serves(slice))) {
      Read read = new Read(slice.cursor);
      underWay.add(read);
      var unused = read.result.whenComplete((result, thrown) -> wakeUp.run());
    }
  }

  private void ended(Read read) {
    underWay.remove(read);
    read.arrivedNanos = call.nowNanos();
    try {
      Throwable thrown = Futures.failureOf(read.result);
      if (thrown == null) {
        distribute(read, read.result.join());
        read.bytes = read.lease.heldBytes();
        heldBytes += read.bytes;
      } else {
        slices.stream()
            .filter(slice -> slice.takesRecords() && slice.cursor == read.from)
            .forEach(slice -> slice.readFailure = Futures.cause(thrown));
      }
    } finally {
      read.release();
    }
  }

  private void distribute(Read read, ReadResult result) {
    int count = slices.stream().mapToInt(slice -> slice.count).findAny().orElse(1);
    String group = call.group().toString();
    List<LogRecord> wanted = new ArrayList<>(result.records());
    wanted.removeIf(record -> DeadLetter.isReplayForOtherGroup(record, group));
    Map<Integer, List<LogRecord>> bySlice =
        count == 1
            ? Map.of(0, wanted)
            : wanted.stream()
                .collect(Collectors.groupingBy(record -> Batch.sliceOf(record, count)));
    for (Slice slice : slices) {
      if (slice.takesRecords()
          && hasSpace(slice, MAX_CHUNKS)
          && slice.cursor >= read.from
          && slice.cursor < result.nextOffset()) {
        long next = result.nextOffset();
        List<LogRecord> all = bySlice.getOrDefault(slice.index, List.of());
        List<LogRecord> records =
            slice.cursor == read.from && slice.claim.hasNoEarlierSlices()
                ? all
                : all.stream()
                    .filter(record -> record.offset() >= slice.cursor)
                    .filter(record -> !slice.claim.wasHandledEarlier(record))
                    .toList();
        if (!records.isEmpty()) {
          read.users++;
          slice.chunks.add(new Slice.Chunk(records, next, read::release));
        }
        slice.cursor = next;
      }
    }
  }
}
