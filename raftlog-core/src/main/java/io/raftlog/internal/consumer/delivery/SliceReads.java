package io.raftlog.internal.consumer.delivery;

import io.raftlog.Batch;
import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.keys.OldSlices;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.ReadSize;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for the slices of one consumer. Each read names the slices that it is for, so a
 * client normally receives only its own records. Used only by the serial tasks of its {@code
 * GroupConsumer}.
 *
 * <p>A slow or blocked slice falls behind and then uses a separate read, so it delays no other
 * slice. Since every read scans the log, slices share a read again as soon as they are close to
 * each other. {@link ReadPace} keeps the other slices from drifting apart in a backlog.
 *
 * <p>Two rules keep the slices together when one slice is slow or blocked:
 *
 * <ul>
 *   <li>A slice that is working on its last read shares the next read, even if the consumer has
 *       reached {@link #READ_AHEAD_BYTES}. Beyond that limit, only a slice without records starts a
 *       read, and no slice accepts a third read. While readers hold more than half of the
 *       instance's memory budget, such a slice accepts no second read either.
 *   <li>A backlog is read unfiltered for more than three quarters of the slices. A member then
 *       sends its entries as they are stored. The consumer discards the records of the other
 *       slices, and reads them again when it needs them. In a balanced group of several consumers,
 *       no consumer has that many slices.
 * </ul>
 *
 * <p>A read for slices that are all in a {@code WaitingKeys pass} names the keys of those passes,
 * so that a member with a key index reads only their records.
 *
 * <p>A batch can span several reads. A slice reads ahead until it has two full batches, within the
 * consumer's {@link #READ_AHEAD_BYTES}, and a read for more slices requests more records. New
 * slices with a backlog share their first read: they wait until all claims have completed, or until
 * no claim has completed for {@link Timings#TICK_NANOS}.
 */
public final class SliceReads {
  private static final int READ_RECORDS = ConsumeOptions.MAX_BATCH;
  private static final ReadOptions READ =
      ReadOptions.DEFAULT.withMaxRecords(READ_RECORDS).withWaitFor(Timings.READ_WAIT);

  /**
   * The maximum distance, in offsets, between slices that share a read. A slice that is further
   * than this from the log's end counts as having a backlog.
   */
  static final int NEAR_OFFSETS = 8_192;

  /**
   * Each delivery costs a step over all slices, so a read should bring each slice a few records.
   */
  private static final int MIN_RECORDS_PER_SLICE = 32;

  /**
   * A slice with fewer buffered chunks (results of earlier reads) or batches than this triggers a
   * read.
   */
  private static final int FEW_CHUNKS = 2;

  /** A slice with this many buffered chunks and batches accepts no more. */
  private static final int MAX_CHUNKS = 4;

  /**
   * The limit on reading ahead, in bytes. A consumer that has buffered this much reads more only
   * when a handler thread is idle.
   */
  private static final long READ_AHEAD_BYTES = 8 << 20;

  /**
   * One read. Its records count against the node's memory budget until the last slice is done with
   * them.
   */
  private final class Read {
    final ReadLease lease =
        new ReadLease(
            heldBytes < READ_AHEAD_BYTES / 4 ? kind : ReadLease.Kind.SLOW,
            full -> waitsForMemory = true);
    final long from;
    final CompletableFuture<ReadResult> result;
    final boolean beganAtEnd;

    /** The slices that this read is for, by their indexes. */
    final @Nullable Slice[] byIndex;

    /** The offset from which this read fetches each slice's records, by the slice's index. */
    final long[] cursors;

    /** The only keys whose records the result must have; empty if it has all keys. */
    final List<ByteBuffer> keys;

    int records;
    int users = 1;
    long arrivedNanos;
    long bytes;
    volatile boolean waitsForMemory;

    /** When the log was first seen to have records for this read. */
    OptionalLong dueNanos = OptionalLong.empty();

    /**
     * Starts a read for slices that are sorted by their cursors, the next offsets that they need.
     */
    Read(List<Slice> readers) {
      this.from = readers.get(0).cursor();
      this.beganAtEnd = from >= call.log().endOffset();
      this.byIndex = new Slice[readers.get(0).count];
      this.cursors = new long[byIndex.length];
      Arrays.fill(cursors, SliceFilter.UNWANTED);
      for (Slice slice : readers) {
        byIndex[slice.index] = slice;
        cursors[slice.index] = slice.cursor();
      }
      // Let a client's read grow only if one of its slices is making steady progress. A slice that
      // retries or delays a record may have to discard the records that it has read.
      boolean mayGrow = call.log().isRemote() && readers.stream().anyMatch(Slice::isStreaming);
      int perSlice = Math.max(MIN_RECORDS_PER_SLICE, call.handling().maxRecords());
      int forAllSlices = Math.min(NEAR_OFFSETS, readers.size() * perSlice);
      int wanted = Math.max(forAllSlices, mayGrow ? size.records() : READ_RECORDS);
      ReadOptions options = READ.withMaxRecords(readers.get(0).isProbing() ? 1 : wanted);
      this.keys = keysOf(readers);
      this.result =
          call.ports().read(call.log(), from, options, lease, filterOf(readers, cursors, keys));
    }

    /**
     * Returns the offset up to which a result has all records that a slice needs. The records of
     * some keys are of no use at the front, or once another key has joined the pass.
     */
    long endFor(Slice slice, ReadResult found) {
      if (keys.isEmpty()) {
        return found.nextOffset();
      }
      List<ByteBuffer> needed = slice.claim.keys.neededAt(slice.cursor());
      return needed.isEmpty() || !keys.containsAll(needed)
          ? from
          : Math.min(found.nextOffset(), slice.claim.keys.ahead());
    }

    boolean serves(Slice slice) {
      return isAtCursorOf(slice) && slice.acceptsRecords();
    }

    private boolean isAtCursorOf(Slice slice) {
      return slice.index < byIndex.length
          && slice.equals(byIndex[slice.index])
          && cursors[slice.index] == slice.cursor();
    }

    boolean servesAny() {
      for (Slice slice : slices) {
        if (serves(slice)) {
          return true;
        }
      }
      return false;
    }

    void cancel() {
      inFlight.remove(this);
      result.cancel(false);
      lease.release();
    }

    void release() {
      if (--users == 0) {
        heldBytes -= bytes;
        lease.release();
        if (records > 0) {
          long nanos = call.nowNanos() - arrivedNanos;
          kind = nanos < Timings.SLOW_HANDLER_NANOS ? ReadLease.Kind.PROMPT : ReadLease.Kind.SLOW;
          size.handled(records, nanos);
        }
      }
    }
  }

  private final ConsumeCall call;
  private final String group;
  private final Collection<Slice> slices;
  private final Runnable wakeUp;

  /** Copied on write, because a loop over the reads may end some of them. */
  private final List<Read> inFlight = new CopyOnWriteArrayList<>();

  private final ReadSize size = new ReadSize(READ_RECORDS);
  private final RateLimit parallelScans = new RateLimit(Timings.PARALLEL_SCAN_NANOS);
  private ReadLease.Kind kind = ReadLease.Kind.SLOW;
  private long heldBytes;
  private int pendingClaims;

  /** When the timer ends the delay of a read. */
  private long wakeUpNanos;

  /** When a claim last completed while other claims were pending. */
  private OptionalLong claimedNanos = OptionalLong.empty();

  /** The memory reservation of the last successful read, used to check the node's memory budget. */
  private @Nullable ReadLease lastLease;

  public SliceReads(ConsumeCall call, Collection<Slice> slices, Runnable wakeUp) {
    this.call = call;
    this.group = call.group().toString();
    this.slices = slices;
    this.wakeUp = wakeUp;
    this.wakeUpNanos = call.nowNanos();
  }

  /** Hands the records of the finished reads to the slices. */
  public void collect() {
    for (Read read : inFlight) {
      if (read.result.isDone()) {
        ended(read);
      }
    }
  }

  /**
   * Returns why a read is overdue although the log has its records, or null. Must be called on each
   * tick.
   */
  @Nullable String stall(long nowNanos) {
    for (Read read : inFlight) {
      if (read.from < call.log().endOffset() && !read.result.isDone()) {
        long dueNanos = read.dueNanos.orElse(nowNanos);
        read.dueNanos = OptionalLong.of(dueNanos);
        if (nowNanos - dueNanos >= Timings.SLOW_NANOS
            && (read.waitsForMemory
                || nowNanos - dueNanos >= Timings.DOWNLOAD_NANOS
                || !call.log().isDownloading())
            && slices.stream()
                .anyMatch(slice -> slice.isIdle() && !slice.hasRecords() && read.serves(slice))) {
          return read.waitsForMemory
              ? "a read has waited 10 s for memory that slow handlers hold; lower their withThreads, or increase the heap"
              : "a read has not completed for 10 s; check this instance's network, disk and callback executor, and its JVM for a long pause";
        }
      }
    }
    return null;
  }

  /** Begins the reads that are needed, and cancels the others. */
  public void fetch(int freeThreads) {
    long now = call.nowNanos();
    for (Slice slice : slices) {
      maybeDropWaitingRecords(slice);
      if (!slice.hasRecords()) {
        slice.pace.finished(now);
      }
    }
    for (Read read : inFlight) {
      if (!read.servesAny()) {
        read.cancel();
      }
    }
    if (heldBytes >= READ_AHEAD_BYTES && freeThreads <= 0) {
      return;
    }
    boolean mayScanInParallel = false;
    boolean awaitsClaims = awaitsClaims();
    long delayedCursor = -1;
    for (Slice slice : unserved()) {
      if (!needsRead(slice) || isServed(slice)) {
        continue;
      }
      if (slice.isProbing()) {
        start(List.of(slice));
        continue;
      }
      // Decide once for each cursor, because a decision visits all slices.
      if (!slice.pace.isQuiet() && (slice.cursor() == delayedCursor || mustWait(slice, now))) {
        delayedCursor = slice.cursor();
        continue;
      }
      if (awaitsClaims && !slice.isStreaming() && hasBacklog(slice.cursor())) {
        continue;
      }
      if (hasBacklog(slice.cursor()) && inFlight.stream().anyMatch(read -> hasBacklog(read.from))) {
        mayScanInParallel = mayScanInParallel || parallelScans.isDue(now);
        if (!mayScanInParallel) {
          continue;
        }
      }
      readNear(slice.cursor(), slice.pace.isQuiet() && isAnyDelayedAt(slice.cursor(), now));
    }
  }

  private boolean mustWait(Slice slice, long now) {
    long nanos =
        hasBacklog(slice.cursor()) ? ReadPace.delayNanos(slice, slices, this::hasSpace, now) : 0;
    // The periodic tick ends a longer delay.
    if (nanos > 0 && nanos < Timings.TICK_NANOS && now - wakeUpNanos >= 0) {
      wakeUpNanos = now + nanos;
      call.ports().threads().timer().execute(wakeUp, nanos);
    }
    return nanos > 0;
  }

  private boolean isAnyDelayedAt(long cursor, long now) {
    return slices.stream()
        .filter(slice -> slice.cursor() == cursor && !slice.pace.isQuiet())
        .limit(1)
        .anyMatch(slice -> mustWait(slice, now));
  }

  /**
   * Whether more claims are about to complete. New slices with a backlog wait for each other,
   * because a slice that reads alone gets so far ahead that it never shares a read. They wait only
   * while claims keep completing, so that a slow claim does not hold up a takeover.
   */
  private boolean awaitsClaims() {
    int before = pendingClaims;
    pendingClaims = 0;
    for (Slice slice : slices) {
      pendingClaims += slice.isWriting(Slice.Write.CLAIM) ? 1 : 0;
    }
    if (pendingClaims == 0) {
      return false;
    }
    long now = call.nowNanos();
    if (pendingClaims < before) {
      claimedNanos = OptionalLong.of(now);
    }
    return claimedNanos.isPresent() && now - claimedNanos.getAsLong() < Timings.TICK_NANOS;
  }

  /**
   * Drops a waiting slice's buffered records when memory is tight, so that they do not block
   * readers that could make progress. Trimmed records are dropped too, so that the next read
   * reports the gap.
   */
  private void maybeDropWaitingRecords(Slice slice) {
    if (slice.state() instanceof Slice.Waiting
        && slice.hasRecords()
        && (isMemoryTight() || slice.position() < call.log().startOffset())) {
      slice.restartAt(slice.position());
    }
  }

  /** Returns the slices that can take records and have no read, sorted by their cursors. */
  private List<Slice> unserved() {
    List<Slice> found = new ArrayList<>();
    for (Slice slice : slices) {
      if (slice.acceptsRecords() && hasSpace(slice) && !isServed(slice)) {
        found.add(slice);
      }
    }
    found.sort(Comparator.comparingLong(Slice::cursor));
    return found;
  }

  private boolean isServed(Slice slice) {
    for (Read read : inFlight) {
      if (read.serves(slice)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasBacklog(long offset) {
    return call.log().endOffset() - offset > NEAR_OFFSETS;
  }

  private boolean needsRead(Slice slice) {
    return heldBytes < READ_AHEAD_BYTES ? hasFewerThan(FEW_CHUNKS, slice) : !slice.hasRecords();
  }

  /**
   * Whether a slice has buffered fewer than {@code count} chunks or full batches. Only the chunks
   * count if the slice is waiting or memory is tight.
   */
  private boolean hasFewerThan(int count, Slice slice) {
    return slice.chunkCount() < count
        || (slice.recordCount() < count * call.handling().maxRecords()
            && !(slice.state() instanceof Slice.Waiting)
            && !isMemoryTight());
  }

  /**
   * Whether a slice may share a read. Beyond the limit on reading ahead, a slice that is on its
   * last chunk still shares a read, or each slice would scan the log separately. A slow slice then
   * holds two reads, so this applies only while the instance has enough memory.
   */
  private boolean hasSpace(Slice slice) {
    if (heldBytes < READ_AHEAD_BYTES) {
      return hasFewerThan(MAX_CHUNKS, slice);
    }
    return slice.chunkCount() < (isMemoryTight() ? 1 : FEW_CHUNKS);
  }

  private boolean isMemoryTight() {
    return lastLease != null && lastLease.isBudgetTight();
  }

  private void readNear(long offset, boolean isOnlyForQuietSlices) {
    long first = offset;
    if (offset >= call.log().endOffset()) {
      // Cancel the other reads that wait at the end of the log. One read can wait for all slices
      // that have caught up.
      for (Read read : inFlight) {
        if (read.beganAtEnd && !read.result.isDone() && !read.waitsForMemory) {
          first = Math.min(first, read.from);
          read.cancel();
        }
      }
    }
    long from = first;
    List<Slice> readers = unserved();
    readers.removeIf(slice -> slice.cursor() < from || slice.cursor() - offset >= NEAR_OFFSETS);
    readers.removeIf(slice -> slice.isProbing() || (isOnlyForQuietSlices && !slice.pace.isQuiet()));
    // The list is empty if a handler thread has just marked the slice for release.
    if (!readers.isEmpty()) {
      start(readers);
    }
  }

  private void start(List<Slice> readers) {
    Read read = new Read(readers);
    inFlight.add(read);
    var unused = read.result.whenComplete((result, thrown) -> wakeUp.run());
  }

  /**
   * Returns the filter for these slices' records, or null to read every record. A backlog is read
   * unfiltered if more than three quarters of the slices need it. A member then sends its entries
   * as they are stored, which is so much faster that these slices can catch up with a slice that is
   * ahead.
   */
  private @Nullable SliceFilter filterOf(
      List<Slice> readers, long[] cursors, List<ByteBuffer> keys) {
    if (!keys.isEmpty()) {
      return new SliceFilter(cursors).withKeys(keys);
    }
    Slice first = readers.get(0);
    int needed = hasBacklog(first.cursor()) ? first.count * 3 / 4 + 1 : first.count;
    if (readers.size() >= needed && readers.get(needed - 1).cursor() == first.cursor()) {
      return null;
    }
    return new SliceFilter(cursors);
  }

  /** Returns the keys that some slices need, or an empty list if they need all their records. */
  private static List<ByteBuffer> keysOf(List<Slice> readers) {
    List<ByteBuffer> keys = new ArrayList<>();
    for (Slice slice : readers) {
      List<ByteBuffer> needed = slice.claim.keys.neededAt(slice.cursor());
      keys.addAll(needed);
      if (needed.isEmpty() || slice.isProbing() || keys.size() > SliceFilter.MAX_KEYS) {
        return List.of();
      }
    }
    return keys;
  }

  private void ended(Read read) {
    inFlight.remove(read);
    read.arrivedNanos = call.nowNanos();
    try {
      Throwable thrown = Futures.failureOf(read.result);
      if (thrown == null) {
        distribute(read, ModuleWaits.join(read.result));
        read.bytes = read.lease.heldBytes();
        heldBytes += read.bytes;
        lastLease = read.bytes > 0 ? read.lease : lastLease;
      } else {
        slices.stream()
            .filter(slice -> read.serves(slice) && slice.cursor() == read.from)
            .forEach(slice -> slice.readFailed(Futures.cause(thrown)));
      }
    } finally {
      read.release();
    }
  }

  private void distribute(Read read, ReadResult result) {
    int count = read.byIndex.length;
    List<LogRecord> wanted = new ArrayList<>(result.records());
    wanted.removeIf(record -> DeadLetter.isReplayForOtherGroup(record, group));
    Map<Integer, List<LogRecord>> bySlice =
        count == 1 ? Map.of(0, wanted) : groupBySlice(wanted, count);
    for (Slice slice : slices) {
      long next = read.serves(slice) ? read.endFor(slice, result) : read.from;
      if (read.serves(slice) && slice.cursor() < next) {
        List<LogRecord> all = bySlice.getOrDefault(slice.index, List.of());
        OldSlices old = slice.claim.oldSlices();
        List<LogRecord> unread =
            slice.cursor() == read.from && next == result.nextOffset() && old.isEmpty()
                ? all
                : all.stream()
                    .filter(record -> record.offset() >= slice.cursor())
                    .filter(record -> record.offset() < next)
                    .filter(record -> !old.haveHandled(record))
                    .toList();
        List<LogRecord> records = slice.claim.keys.select(unread);
        if (!records.isEmpty()) {
          read.users++;
          read.records += records.size();
        }
        slice.pace.received(!records.isEmpty(), next - read.from, read.arrivedNanos);
        slice.received(records, next, read::release);
      }
    }
  }

  private static Map<Integer, List<LogRecord>> groupBySlice(List<LogRecord> records, int count) {
    Map<Integer, List<LogRecord>> bySlice = new HashMap<>();
    for (LogRecord record : records) {
      bySlice.computeIfAbsent(Batch.sliceOf(record, count), slice -> new ArrayList<>()).add(record);
    }
    return bySlice;
  }
}
