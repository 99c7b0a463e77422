package io.raftlog.trials.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import io.raftlog.harness.audit.Findings;
import io.raftlog.harness.audit.LogAudit;
import io.raftlog.trials.Lines;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that an audit based on {@link Input#ledger} detects each way in which a log can differ
 * from the input.
 */
class InputTest {
  private final Input input = new Input(Lines.sample(), 3);
  private final LogAudit audit = new LogAudit(List.of(input.ledger()));

  @Test
  void shouldFindNothingWhenTheLogMatchesTheInput() {
    audit.accept(record(0, 0, input.line(0)));
    audit.accept(record(1, 1, input.line(1)));
    audit.accept(record(2, 2, input.line(2)));
    assertThat(audit.findings().isClean()).isTrue();
  }

  @Test
  void shouldFindLostAndDuplicatedRecords() {
    audit.accept(record(0, 0, input.line(0)));
    audit.accept(record(1, 0, input.line(0)));
    assertFound(2, 1, 0, 0);
  }

  @Test
  void shouldFindReorderedRecords() {
    audit.accept(record(0, 1, input.line(1)));
    audit.accept(record(1, 0, input.line(0)));
    audit.accept(record(2, 2, input.line(2)));
    assertFound(0, 0, 2, 0);
  }

  @Test
  void shouldFindRecordsThatAreNotInTheInput() {
    audit.accept(record(0, 0, new byte[] {1}));
    audit.accept(record(1, 3, input.line(0)));
    assertFound(3, 0, 0, 2);
  }

  private void assertFound(long lost, long doubled, long misplaced, long foreign) {
    assertThat(audit.findings())
        .extracting(Findings::lost, Findings::doubled, Findings::misplaced, Findings::foreign)
        .containsExactly(lost, doubled, misplaced, foreign);
  }

  private static LogRecord record(long offset, long sequence, byte[] payload) {
    ByteBuffer bytes = ByteBuffer.wrap(payload).asReadOnlyBuffer();
    return new LogRecord(offset, 0, NodeProcess.PRODUCER_ID, sequence, null, List.of(), bytes);
  }
}
