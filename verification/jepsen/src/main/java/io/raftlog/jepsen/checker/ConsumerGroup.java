package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * Checks that the consumer group handled every acknowledged record at least once, and only records
 * that are in the log.
 */
final class ConsumerGroup {
  private final RecordedRun run;
  private final Findings findings;
  private final BitSet handled = new BitSet();

  ConsumerGroup(RecordedRun run, Findings findings) {
    this.run = run;
    this.findings = findings;
  }

  void check() {
    if (run.operations(Event.CONSUME).isEmpty()) {
      return;
    }
    run.operations(Event.CONSUME).stream().filter(Operation::ok).forEach(this::checkRecords);
    int missed = handled.nextClearBit(0);
    if (missed < run.acknowledgedEnd()) {
      findings.add(Anomaly.UNDELIVERED, () -> "the consumer group never handled offset " + missed);
    }
  }

  private void checkRecords(Operation poll) {
    Event response = Objects.requireNonNull(poll.completed());
    List<String> offsets = response.texts("offsets");
    List<String> values = response.texts("values");
    for (int i = 0; i < offsets.size(); i++) {
      int offset = Integer.parseInt(offsets.get(i));
      handled.set(offset);
      if (offset >= run.log().size() || !run.log().get(offset).toString().equals(values.get(i))) {
        findings.add(
            Anomaly.INCONSISTENT_OFFSETS,
            () -> "the record handled at offset " + offset + " differs from the log: " + poll);
      }
    }
  }
}
