package io.raftlog.internal.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a slice reads when its waiting keys are due. */
class PassReadsTest {
  private static final long FRONT = 50_000;
  private static final long END = 100_000;

  private record Request(
      long from,
      int maxRecords,
      @Nullable SliceFilter filter,
      CompletableFuture<ReadResult> reply) {}

  private final List<Request> requests = new ArrayList<>();
  private final PositionTable positions = new PositionTable();
  private long nowNanos;

  @SuppressWarnings("FutureReturnValueIgnored") // The fake log returns the future to its caller.
  private final ConsumeCall call =
      FakePorts.call(
          ConsumeOptions.DEFAULT,
          Map.of(
              "endOffset", none -> END,
              "nowNanos", none -> nowNanos,
              "isRemote", none -> false,
              "positions", none -> positions,
              "read", all -> read((long) all[1], (ReadOptions) all[2], (SliceFilter) all[4])));

  private final Slice slice = new Slice(call, 0, 1);
  private final SliceReads reads = new SliceReads(call, List.of(slice), () -> {});

  @Test
  void shouldReadOneRecordForARetryAndMoreOnceItHasSucceeded() {
    park(record(10, "a"), 1);
    runAhead(record(20, "a"));

    stepAt(1);
    assertThat(last()).returns(10L, Request::from).returns(1, Request::maxRecords);

    handle(record(10, "a"));
    assertThat(last())
        .returns(11L, Request::from)
        .returns(ConsumeOptions.MAX_BATCH, Request::maxRecords);
  }

  @Test
  void shouldNameTheKeysOfThePassAndStopAtTheFront() {
    park(record(10, "a"), 1);
    park(record(11, "b"), 5);
    runAhead(record(20, "a"));
    stepAt(1);
    handle(record(10, "a"));

    assertThat(last().filter.keys()).containsExactly(UTF_8.encode("a"));
    reply(END, record(20, "a"), record(FRONT + 1, "a"));

    assertThat(slice.nextRecords()).extracting(LogRecord::offset).containsExactly(20L);
    assertThat(slice.cursor()).isEqualTo(FRONT);
  }

  @Test
  void shouldReadAgainIfAKeyHasJoinedThePassDuringTheRead() {
    park(record(10, "a"), 1);
    park(record(15, "b"), 2);
    runAhead(record(20, "a"));
    nowNanos = TimeUnit.SECONDS.toNanos(1);
    step();
    handle(record(10, "a"));

    assertThat(slice.claim.keys.joinPass(11, TimeUnit.SECONDS.toNanos(2))).isTrue();
    reply(END, record(20, "a"));
    step();

    assertThat(last().from).isEqualTo(11);
    assertThat(last().filter.keys()).containsOnly(UTF_8.encode("a"), UTF_8.encode("b"));
  }

  @Test
  void shouldKeepTheOtherRecordsWhenAKeyBeginsToWaitAtTheFront() {
    slice.claim.hold();
    slice.moveTo(10);
    step();
    reply(14, record(10, "a"), record(11, "b"), record(12, "a"), record(13, "c"));

    slice.park(record(10, "a"), TimeUnit.SECONDS.toNanos(1), "down");

    assertThat(slice.nextRecords()).extracting(LogRecord::offset).containsExactly(11L, 13L);
    assertThat(slice.recordCount()).isEqualTo(2);
    assertThat(slice.claim.keys.progressAt(14).keys())
        .singleElement()
        .returns(10L, KeyProgress.Key::first)
        .returns(12L, KeyProgress.Key::last);
  }

  /** Regression: on a slow link, each attempt marker for 16 records was followed by one call. */
  @Test
  void shouldGiveADeliveryTimeAlthoughItsTurnHasEndedBeforeItBegins() {
    park(record(10, "a"), 1);
    runAhead(record(20, "a"));
    stepAt(1);
    long start = TimeUnit.SECONDS.toNanos(2);

    LongPredicate mustEnd = slice.turns.endOfDelivery(start);

    assertThat(mustEnd).rejects(start + 1).accepts(start + Timings.TICK_NANOS);
  }

  private void park(LogRecord record, int seconds) {
    slice.claim.keys.park(record, TimeUnit.SECONDS.toNanos(seconds), "down", 0);
  }

  /** Moves the slice to {@link #FRONT}, past some records of its waiting keys. */
  private void runAhead(LogRecord... skipped) {
    slice.claim.hold();
    assertThat(slice.claim.keys.select(List.of(skipped))).isEmpty();
    slice.moveTo(FRONT);
  }

  private void stepAt(int seconds) {
    nowNanos = TimeUnit.SECONDS.toNanos(seconds);
    step();
  }

  private void step() {
    slice.skipToNextRecord();
    slice.turns.steer(nowNanos);
    reads.fetch(1);
  }

  private void handle(LogRecord record) {
    reply(record.offset() + 1, record);
    slice.advancePast(record.offset());
    step();
  }

  private void reply(long nextOffset, LogRecord... records) {
    last().reply.complete(new ReadResult(List.of(records), nextOffset, 0, END));
    reads.collect();
  }

  private Request last() {
    return requests.get(requests.size() - 1);
  }

  private CompletableFuture<ReadResult> read(
      long from, ReadOptions options, @Nullable SliceFilter filter) {
    requests.add(new Request(from, options.maxRecords(), filter, new CompletableFuture<>()));
    return last().reply;
  }

  private static LogRecord record(long offset, String key) {
    return new LogRecord(
        offset, 0, "p", offset, UTF_8.encode(key), List.of(), ByteBuffer.allocate(0));
  }
}
