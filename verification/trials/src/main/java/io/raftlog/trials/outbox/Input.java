package io.raftlog.trials.outbox;

import io.raftlog.harness.audit.Ledger;
import io.raftlog.harness.audit.RecordSource;
import io.raftlog.trials.Lines;
import java.util.stream.LongStream;

/**
 * The lines that the application writes into its outbox.
 *
 * @param lines the lines of the input
 * @param count the number of lines to write; after the last line of the input, the first one
 *     follows again
 */
record Input(Lines lines, int count) {
  /** Returns the line with a number, from 0. */
  byte[] line(int number) {
    return lines.line(number);
  }

  /** The records that the log must have: each line at the offset of its number. */
  Ledger ledger() {
    RecordSource source =
        new RecordSource() {
          @Override
          public long count() {
            return count;
          }

          @Override
          public byte[] payload(long sequence) {
            return line((int) sequence);
          }
        };
    Ledger ledger = new Ledger(NodeProcess.PRODUCER_ID, source);
    LongStream.range(0, count).forEach(number -> ledger.acknowledged(number, number));
    return ledger;
  }
}
