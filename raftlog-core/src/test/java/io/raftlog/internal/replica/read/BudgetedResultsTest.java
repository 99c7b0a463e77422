package io.raftlog.internal.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.memory.ReadBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a read result's decoded records and headers count against the read budget. */
class BudgetedResultsTest {
  private final ByteBuffer empty = ByteBuffer.allocate(0);
  private final List<Header> headers = Collections.nCopies(8, new Header("h", empty));
  private final LogRecord record = new LogRecord(0, 0, "p", 0, null, headers, empty);
  private final ReadBudget budget = new ReadBudget(16 << 20);

  @Test
  void shouldDecodeFewRecordsOnlyWhileTheBudgetIsTight() {
    ReadLease reader = new ReadLease(ReadLease.Kind.PROMPT);
    ReadLease blocked = new ReadLease(ReadLease.Kind.SLOW);

    assertThat(budget.tryHold(blocked, ReadBudget.Cost.of(12 << 20))).isTrue();
    assertThat(BudgetedResults.maxRecords(record, budget, reader)).isBetween(1L, 32L);

    blocked.release();
    assertThat(BudgetedResults.maxRecords(record, budget, reader)).isGreaterThan(7_000);
  }

  @Test
  void shouldCountTheObjectsOfHeaders() {
    ReadResult whole = new ReadResult(List.of(record), 1, 0, 1);

    ReadResult held =
        BudgetedResults.hold(whole, List.of(), budget, new ReadLease(ReadLease.Kind.PROMPT));

    assertThat(held).isSameAs(whole);
    assertThat(budget.heldBytes()).isEqualTo((1 + 8) * 128);
  }
}
