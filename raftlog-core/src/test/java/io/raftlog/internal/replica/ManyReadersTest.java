package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.entry.ProducerId;
import io.raftlog.internal.entry.RecordBodies;
import io.raftlog.internal.port.Callbacks;
import io.raftlog.internal.port.MemoryBudget;
import io.raftlog.internal.port.ReadLease;
import io.raftlog.memory.MemoryStorage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readers that hold their records share one budget. */
class ManyReadersTest {
  private static final int BUDGET_BYTES = 2 << 20;
  private static final int RECORDS = 200;
  private static final int RECORD_BYTES = 1_000;
  private static final ReadOptions ALL = ReadOptions.DEFAULT.withMaxRecords(RECORDS);

  private final MemoryBudget memory = new MemoryBudget(1, 1 << 24, 1 << 24, BUDGET_BYTES);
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
    ReadLease ofEndedReader = new ReadLease();
    ofEndedReader.release();
    List<LogRecord> all = read(ofEndedReader).records();
    assertThat(all).hasSize(RECORDS);
    List<ReadLease> leases = new ArrayList<>();
    long payloadBytes = 0;

    for (int reader = 0; reader < 200; reader++) {
      leases.add(new ReadLease());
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
  void shouldGiveOneRecordWhenOthersHoldTheWholeBudget() {
    memory.reads().hold(new ReadLease(), BUDGET_BYTES);

    assertThat(read(new ReadLease()).records()).hasSize(1);
  }

  @Test
  void shouldHoldNothingForACallerThatHasItsResult() {
    assertThat(replica.reader().read(0, ALL, 0).join().records()).hasSize(RECORDS);

    assertThat(memory.reads().heldBytes()).isZero();
  }

  private ReadResult read(ReadLease lease) {
    return replica.reader().read(0, ALL, 0, lease).join();
  }
}
