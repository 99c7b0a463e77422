package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.memory.ReadLease.Kind;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.memory.MemoryStorage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the memory budget that all readers share for the records that they hold. */
class ManyReadersTest {
  private static final int BUDGET_BYTES = 2 << 20;
  private static final int RECORDS = 200;
  private static final int RECORD_BYTES = 1_000;
  private static final ReadOptions ALL = ReadOptions.DEFAULT.withMaxRecords(RECORDS);
  private static final int LARGE_RECORDS = 60;
  private static final int LARGE_BYTES = 100_000;
  private static final ReadOptions ONE = ReadOptions.DEFAULT.withMaxRecords(1);

  private record Reader(long offset, ReadLease lease, CompletableFuture<ReadResult> result) {}

  private final MemoryBudget memory = new MemoryBudget(1 << 24, 1 << 24, BUDGET_BYTES);
  private final MemoryStorage storage = new MemoryStorage();
  private final Replica replica =
      Replicas.lonely(
          Configs.single(),
          new SplittableRandom(1),
          listener -> {
            storage.open("cluster", Configs.node(1));
            return storage.openLog("log", listener);
          },
          Callbacks.onOneThread(Runnable::run),
          () -> 1,
          memory);

  @BeforeEach
  void append() {
    for (int i = 0; i < RECORDS; i++) {
      byte[] payload = new byte[RECORD_BYTES];
      Arrays.fill(payload, (byte) i);
      Message message =
          Message.of(payload).withKey(new byte[] {1}).withHeader("name", new byte[] {2});
      var unused =
          replica
              .appends()
              .append(ProducerId.of("p"), 0, i, RecordBodies.ofMessages(List.of(message)));
    }
    for (long now = 0; now < 10 * Configs.ELECTION_NANOS; now += Configs.HEARTBEAT_NANOS) {
      replica.doWork(now);
    }
  }

  @Test
  void shouldShortenResultsToStayWithinTheBudget() {
    ReadLease ofEndedReader = new ReadLease(Kind.SLOW);
    ofEndedReader.release();
    List<LogRecord> all = read(ofEndedReader).records();
    assertThat(all).hasSize(RECORDS);
    List<ReadLease> leases = new ArrayList<>();
    long payloadBytes = 0;

    for (int reader = 0; reader < 200; reader++) {
      leases.add(new ReadLease(Kind.PROMPT));
      ReadResult result = read(leases.get(reader));
      int count = result.records().size();
      assertThat(result.records()).isNotEmpty().isEqualTo(all.subList(0, count));
      assertThat(result.nextOffset()).isEqualTo(count);
      payloadBytes += (long) count * RECORD_BYTES;
    }

    assertThat(memory.reads().heldBytes()).isBetween(payloadBytes, (long) BUDGET_BYTES);
    leases.forEach(ReadLease::release);
    assertThat(memory.reads().heldBytes()).isZero();
  }

  @Test
  void shouldStayWithinTheBudgetAndServeReadersInOrderWhenOthersKeepLargeRecords() {
    List<Reader> readers = blockedReaders();

    int served = served(readers);
    assertThat(served).isBetween(10, BUDGET_BYTES / LARGE_BYTES);
    assertThat(memory.reads().heldBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
    for (Reader reader : readers) {
      assertThat(reader.result()).isCompleted();
      assertThat(reader.result().join().records().get(0).offset()).isEqualTo(reader.offset());
      reader.lease().release();
      assertThat(memory.reads().heldBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
    }
    assertThat(memory.reads().heldBytes()).isZero();
  }

  @Test
  void shouldGiveABatchOfLargeRecordsOnlyToAPromptReader() {
    appendLarge();
    ReadOptions five = ReadOptions.DEFAULT.withMaxRecords(5);

    assertThat(replica.reader().read(RECORDS, five, 0, new ReadLease(Kind.SLOW)).join().records())
        .hasSize(1);
    assertThat(replica.reader().read(RECORDS, five, 0, new ReadLease(Kind.PROMPT)).join().records())
        .hasSize(5);
  }

  @Test
  void shouldCountALargeRecordOnceForAllWhoHoldIt() {
    appendLarge();

    List<Reader> readers = Stream.generate(() -> reader(RECORDS)).limit(200).toList();

    assertThat(served(readers)).isEqualTo(200);
    assertThat(memory.reads().heldBytes()).isLessThan(2L * LARGE_BYTES);
    readers.subList(1, 200).forEach(reader -> reader.lease().release());
    assertThat(memory.reads().heldBytes()).isGreaterThan(LARGE_BYTES);
  }

  @Test
  void shouldServePromptReadersAndSmallRecordsFromTheReserveWhileOthersWait() {
    var unused = blockedReaders();

    assertThat(reader(RECORDS + LARGE_RECORDS).result()).isCompleted();
    List<Reader> prompt =
        IntStream.range(30, 40)
            .mapToObj(i -> reader(RECORDS + i, new ReadLease(Kind.PROMPT)))
            .toList();
    assertThat(served(prompt)).isBetween(1, 9);
    assertThat(memory.reads().heldBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
    for (Reader reader : prompt) {
      assertThat(reader.result()).isCompleted();
      reader.lease().release();
    }
  }

  @Test
  void shouldServeSmallRecordsWhenStalledReadersHaveFilledTheReserveToo() {
    var unused = blockedReaders();
    List<Reader> stalled =
        IntStream.range(30, 40)
            .mapToObj(i -> reader(RECORDS + i, new ReadLease(Kind.PROMPT)))
            .toList();
    assertThat(served(stalled)).isLessThan(10);

    assertThat(reader(RECORDS + LARGE_RECORDS, new ReadLease(Kind.PROMPT)).result()).isCompleted();
    List<Reader> small =
        Stream.generate(() -> reader(RECORDS + LARGE_RECORDS)).limit(2_000).toList();

    assertThat(served(small)).isBetween(100, 1_999);
    assertThat(memory.reads().heldBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
    for (Reader reader : small) {
      assertThat(reader.result()).isCompleted();
      reader.lease().release();
    }
  }

  @Test
  void shouldGiveDirectReadsTheirOwnShareOfTheBudget() {
    var unused = blockedReaders();

    List<Reader> callers =
        IntStream.range(20, 60)
            .mapToObj(i -> reader(RECORDS + i, new ReadLease(Kind.CALLER)))
            .toList();

    assertThat(callers.get(0).result()).isCompleted();
    assertThatThrownBy(callers.get(39).result()::join)
        .hasCauseInstanceOf(BackpressureException.class);
    assertThat(memory.reads().heldBytes()).isLessThanOrEqualTo(2L * BUDGET_BYTES);
  }

  @Test
  void shouldForgetReadersThatEndWhileTheyWait() {
    List<Reader> readers = new ArrayList<>(blockedReaders());
    Collections.reverse(readers);

    readers.forEach(reader -> reader.lease().release());

    assertThat(memory.reads().waiting()).isZero();
    assertThat(memory.reads().heldBytes()).isZero();
  }

  @Test
  void shouldHoldNothingForACallerThatHasItsResult() {
    assertThat(replica.reader().read(0, ALL, 0).join().records()).hasSize(RECORDS);

    assertThat(memory.reads().heldBytes()).isZero();
  }

  /** Starts readers that each request a different large record and never release it. */
  private List<Reader> blockedReaders() {
    appendLarge();
    return IntStream.range(0, LARGE_RECORDS).mapToObj(i -> reader(RECORDS + i)).toList();
  }

  /** Appends the large records, and a small one after them. */
  private void appendLarge() {
    for (int i = 0; i <= LARGE_RECORDS; i++) {
      RecordBodies large = RecordBodies.of(List.of(new byte[i < LARGE_RECORDS ? LARGE_BYTES : 1]));
      var appended = replica.appends().append(ProducerId.of("large"), 0, i, large);
      for (int round = 0; round < 10 && !appended.isDone(); round++) {
        replica.doWork(10 * Configs.ELECTION_NANOS);
      }
      assertThat(appended).isCompleted();
    }
  }

  private Reader reader(int offset) {
    return reader(offset, new ReadLease(Kind.SLOW));
  }

  private Reader reader(int offset, ReadLease lease) {
    return new Reader(offset, lease, replica.reader().read(offset, ONE, 0, lease));
  }

  private static int served(List<Reader> readers) {
    return (int) readers.stream().filter(reader -> reader.result().isDone()).count();
  }

  private ReadResult read(ReadLease lease) {
    return replica.reader().read(0, ALL, 0, lease).join();
  }
}
