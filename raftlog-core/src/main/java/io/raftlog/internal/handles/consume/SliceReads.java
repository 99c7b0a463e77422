package io.raftlog.internal.handles.consume;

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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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

  /** One read. Its records count in the node's budget until the last slice is done with them. */
  private final class Read {
    final ReadLease lease = new ReadLease(kind);
    final long from;
    final CompletableFuture<ReadResult> result;
    int users = 1;
    long arrivedNanos;

    Read(long from) {
      this.from = from;
      this.result = call.ports().read(call.log(), from, READ, lease);
    }

    boolean serves(Slice slice) {
      return slice.cursor >= from && slice.cursor - from < READ_RECORDS;
    }

    void release() {
      if (--users == 0) {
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
  private final Executor serial;
  private final BiConsumer<Slice, Throwable> onFailure;
  private final List<Read> underWay = new ArrayList<>();
  private ReadLease.Kind kind = ReadLease.Kind.SLOW;

  SliceReads(
      ConsumeCall call,
      Collection<Slice> slices,
      Executor serial,
      BiConsumer<Slice, Throwable> onFailure) {
    this.call = call;
    this.slices = slices;
    this.serial = serial;
    this.onFailure = onFailure;
  }

  /** Begins the reads that are needed, and cancels the others. */
  void fetch() {
    for (Read read : List.copyOf(underWay)) {
      if (slices.stream().noneMatch(slice -> slice.takesRecords() && read.serves(slice))) {
        underWay.remove(read);
        read.result.cancel(false);
        read.lease.release();
      }
    }
    slices.stream()
        .filter(slice -> slice.takesRecords() && slice.chunks.size() < FEW_CHUNKS)
        .sorted(Comparator.comparingLong(slice -> slice.cursor))
        .forEach(this::fetchFor);
  }

  private void fetchFor(Slice slice) {
    if (underWay.stream().noneMatch(read -> read.serves(slice))) {
      Read read = new Read(slice.cursor);
      underWay.add(read);
      var unused =
          read.result.whenCompleteAsync((result, thrown) -> ended(read, result, thrown), serial);
    }
  }

  private void ended(Read read, @Nullable ReadResult result, @Nullable Throwable thrown) {
    if (!underWay.remove(read)) {
      return;
    }
    read.arrivedNanos = call.nowNanos();
    if (result != null) {
      distribute(read, result);
    } else {
      Throwable cause = Futures.cause(Objects.requireNonNull(thrown));
      slices.stream()
          .filter(slice -> slice.takesRecords() && slice.cursor == read.from)
          .forEach(slice -> onFailure.accept(slice, cause));
    }
    read.release();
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
                .collect(
                    Collectors.groupingBy(
                        record -> Slice.of(record.key(), record.offset(), count)));
    for (Slice slice : slices) {
      if (slice.takesRecords()
          && slice.chunks.size() < MAX_CHUNKS
          && slice.cursor >= read.from
          && slice.cursor < result.nextOffset()) {
        long next = Math.min(result.nextOffset(), slice.endOffset);
        List<LogRecord> all = bySlice.getOrDefault(slice.index, List.of());
        List<LogRecord> records =
            slice.cursor == read.from && next == result.nextOffset()
                ? all
                : all.stream()
                    .filter(record -> record.offset() >= slice.cursor && record.offset() < next)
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
