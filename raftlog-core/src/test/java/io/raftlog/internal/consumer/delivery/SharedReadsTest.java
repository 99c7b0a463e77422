package io.raftlog.internal.consumer.delivery;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.replica.memory.ReadBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A consumer's slices share their reads, within a bounded amount of memory. */
class SharedReadsTest {
  private static final int SLICES = 16;
  private static final int RECORDS_PER_READ = 256;
  private static final long BYTES_PER_READ = 2 << 20;
  private static final long READ_AHEAD_BYTES = 8 << 20;

  private record Request(long from, @Nullable SliceFilter filter) {}

  private final List<Request> requests = new ArrayList<>();
  private ReadBudget budget = new ReadBudget(1L << 30);
  private long endOffset = 1_000_000;
  private long bytesPerRead = BYTES_PER_READ;
  private long nowNanos;
  private long tickNanos = Timings.TICK_NANOS;
  private int quietSlice = -1;
  private final List<Long> timerDelays = new ArrayList<>();

  @SuppressWarnings("FutureReturnValueIgnored") // The fake log returns the future to its caller.
  private final ConsumeCall call =
      FakePorts.call(
          ConsumeOptions.DEFAULT.withSlices(SLICES),
          Map.of(
              "endOffset",
              none -> endOffset,
              "nowNanos",
              none -> nowNanos,
              "execute",
              all -> timerDelays.add((long) all[1]),
              "isRemote",
              none -> false,
              "read",
              all -> read((long) all[1], (ReadLease) all[3], (SliceFilter) all[4])));

  private final List<Slice> slices = new ArrayList<>();
  private SliceReads reads = new SliceReads(call, slices, () -> {});

  @Test
  void shouldScanABacklogOnceWhileOneSliceIsBlocked() {
    own(SLICES);

    drainAllButFirstSlice(50);

    assertThat(requests).extracting(Request::from).doesNotHaveDuplicates().hasSizeGreaterThan(40);
  }

  @Test
  void shouldReadABacklogUnfilteredWhileOneSliceIsBlocked() {
    own(SLICES);

    drainAllButFirstSlice(50);

    assertThat(requests).extracting(Request::filter).containsOnlyNulls();
  }

  @Test
  void shouldFilterABacklogForThreeQuartersOfTheSlices() {
    own(12);

    step();

    assertThat(requests).extracting(Request::filter).hasSize(1).doesNotContainNull();
  }

  @Test
  void shouldFilterNearTheEndOfTheLog() {
    endOffset = 1_000;
    own(SLICES - 1);

    step();

    assertThat(requests).extracting(Request::filter).hasSize(1).doesNotContainNull();
  }

  @Test
  void shouldKeepTwoReadsForASliceThatBlocksBeyondTheReadAheadLimit() {
    own(SLICES);
    drainAllButFirstSlice(10);

    for (int i = 0; i < 100; i++) {
      slices.stream().skip(2).forEach(this::handleChunk);
      tick();
    }

    assertThat(slices.get(1).chunkCount()).isEqualTo(2);
    assertThat(budget.heldBytes()).isLessThanOrEqualTo(READ_AHEAD_BYTES + 4 * BYTES_PER_READ);
  }

  @Test
  void shouldKeepOneReadForSuchASliceWhileMemoryIsScarce() {
    budget = new ReadBudget(256 << 20);
    assertThat(budget.tryHold(new ReadLease(ReadLease.Kind.SLOW), ReadBudget.Cost.of(128 << 20)))
        .isTrue();
    own(SLICES);
    drainAllButFirstSlice(10);

    for (int i = 0; i < 10; i++) {
      slices.stream().skip(2).forEach(this::handleChunk);
      tick();
    }

    assertThat(slices.get(1).chunkCount()).isEqualTo(1);
  }

  @Test
  void shouldReadAheadUntilEachSliceHasTwoBatches() {
    bytesPerRead = 1_000;

    readAheadForBatchesOf(256);

    assertThat(slices).extracting(Slice::recordCount).containsOnly(512);
  }

  @Test
  void shouldNotExceedTheReadAheadLimitToFillBatches() {
    readAheadForBatchesOf(1_024);

    assertThat(budget.heldBytes()).isEqualTo(READ_AHEAD_BYTES);
  }

  @Test
  void shouldShareTheFirstReadAmongSlicesThatAreClaimedOneAfterAnother() {
    completeClaims(SLICES);

    assertThat(requests).containsExactly(new Request(0, null));
  }

  @Test
  void shouldWaitOnlyOneTickForASlowClaim() {
    completeClaims(SLICES - 1);
    nowNanos += Timings.TICK_NANOS;

    step();

    assertThat(requests).hasSize(1);
  }

  @Test
  void shouldNotWaitForOtherClaimsWithoutABacklog() {
    endOffset = 1_000;

    completeClaims(1);

    assertThat(requests).hasSize(1);
  }

  @Test
  void shouldScanABacklogOnceForSlicesWithDifferentAmountsOfWork() {
    own(SLICES);

    work(1_000, index -> 4 + index);

    assertThat(slices).allMatch(slice -> slice.cursor() > 40 * RECORDS_PER_READ);
    assertThat(requests).extracting(Request::from).doesNotHaveDuplicates();
  }

  @Test
  void shouldStopWaitingForSlicesThatAreMuchSlower() {
    own(SLICES);

    work(1_000, index -> index < 2 ? 2 : 100);

    assertThat(slices.get(0).cursor()).isGreaterThan(450 * RECORDS_PER_READ);
  }

  @Test
  void shouldNotLetASliceWithShortDelaysSetThePaceOfFastSlices() {
    own(SLICES);
    tickNanos = MILLISECONDS.toNanos(1);

    work(2_000, index -> index == 0 ? 60 : 2);

    assertThat(slices.get(1).cursor()).isGreaterThan(900 * RECORDS_PER_READ);
    assertThat(timerDelays).isNotEmpty().allMatch(nanos -> nanos < MILLISECONDS.toNanos(10));
  }

  @Test
  void shouldLetAQuietSlicePassTheOthers() {
    quietSlice = 3;
    own(SLICES);

    work(100, index -> 10);

    assertThat(slices.get(3).cursor()).isGreaterThan(90 * RECORDS_PER_READ);
    assertThat(slices.get(4).cursor()).isLessThan(15 * RECORDS_PER_READ);
  }

  /** Gives each slice a thread, which needs a number of ticks for each chunk. */
  private void work(int ticks, IntUnaryOperator ticksPerChunk) {
    int[] spent = new int[SLICES];
    for (int i = 0; i < ticks; i++) {
      tick();
      for (Slice slice : slices) {
        if (slice.hasRecords() && ++spent[slice.index] == ticksPerChunk.applyAsInt(slice.index)) {
          spent[slice.index] = 0;
          handleChunk(slice);
        }
      }
    }
  }

  private void readAheadForBatchesOf(int maxBatch) {
    Handling handling = new Handling(maxBatch, records -> {});
    reads =
        new SliceReads(
            new ConsumeCall(call.ports(), call.log(), call.group(), call.options(), handling),
            slices,
            () -> {});
    own(SLICES);
    for (int i = 0; i < 100; i++) {
      step();
    }
  }

  /** Starts the claims of all slices, and completes some of the claims. */
  private void completeClaims(int count) {
    for (int index = 0; index < SLICES; index++) {
      slices.add(new Slice(call, index, SLICES));
      slices.get(index).enter(new Slice.Writing(Slice.Write.CLAIM, new CompletableFuture<>(), 0));
    }
    step();
    for (Slice slice : slices.subList(0, count)) {
      slice.enter(Slice.IDLE);
      slice.claim.hold();
      step();
    }
  }

  private void own(int count) {
    IntStream.range(0, count).forEach(index -> slices.add(new Slice(call, index, SLICES)));
    slices.forEach(slice -> slice.claim.hold());
  }

  /** Lets the slices finish their chunks one after another, as handler threads do. */
  private void drainAllButFirstSlice(int rounds) {
    for (int i = 0; i < rounds; i++) {
      slices.stream().skip(1).forEach(this::handleChunk);
      tick();
    }
  }

  private void handleChunk(Slice slice) {
    if (slice.hasRecords()) {
      slice.advancePast(slice.firstChunk().nextOffset - 1);
    }
    step();
  }

  private void tick() {
    nowNanos += tickNanos;
    step();
  }

  private void step() {
    reads.fetch(1);
    reads.collect();
  }

  private CompletableFuture<ReadResult> read(
      long from, ReadLease lease, @Nullable SliceFilter filter) {
    requests.add(new Request(from, filter));
    assertThat(budget.tryHold(lease, ReadBudget.Cost.of(bytesPerRead))).isTrue();
    List<LogRecord> records =
        LongStream.range(from, from + RECORDS_PER_READ)
            .filter(offset -> filter == null || filter.accepts(offset, offset))
            .filter(offset -> offset % SLICES != quietSlice)
            .mapToObj(
                offset ->
                    new LogRecord(offset, 0, "p", offset, null, List.of(), ByteBuffer.allocate(0)))
            .toList();
    return CompletableFuture.completedFuture(
        new ReadResult(records, from + RECORDS_PER_READ, 0, endOffset));
  }
}
