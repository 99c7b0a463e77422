package io.raftlog.internal.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.LogEntry;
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
  void shouldPickCopiesUpToTheBudget() {
    ByteBuffer bytes = oneRecordOf(100 << 10);
    LogEntry entry =
        LogEntry.seal(new EntryHeader(EntryKind.RECORDS, bytes.limit(), 1, 1, 1, 0, 0, 0), bytes);
    ReadLease lease = new ReadLease(ReadLease.Kind.CALLER);

    List<LogRecord> picked = BudgetedResults.pick(new long[9], offset -> entry, budget, lease);
    bytes.put(bytes.limit() - 1, (byte) 1);

    assertThat(picked)
        .hasSize(2)
        .allMatch(copy -> copy.payload().equals(ByteBuffer.allocate(100 << 10)));
    assertThat(entry.record(0).payload()).isNotEqualTo(picked.get(0).payload());
    assertThat(BudgetedResults.tryHoldCopies(picked, budget, lease)).isTrue();
    assertThat(budget.heldBytes()).isGreaterThan(200 << 10);
  }

  private static ByteBuffer oneRecordOf(int payloadBytes) {
    EntryDraft draft = new EntryDraft(0);
    draft.append(ProducerId.of("p"), 0, 0, RecordBodies.of(List.of(new byte[payloadBytes])));
    return draft.finish();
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
