package io.raftlog.trials.outbox;

import io.raftlog.harness.audit.Ledger;
import io.raftlog.harness.audit.RecordSource;
import io.raftlog.trials.Lines;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;

/**
 * The items to order, one for each line of the input.
 *
 * @param lines the lines of the input
 * @param count the number of lines to write; the input wraps around after its last line
 */
record Input(Lines lines, int count) {
  /** Returns the line with the given zero-based number. */
  byte[] line(int number) {
    return lines.line(number);
  }

  /** Writes the lines to a file for the process that places the orders, without repeating them. */
  void writeTo(Path file) throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < Math.min(count, lines.count()); i++) {
        out.write(line(i));
        out.write('\n');
      }
    }
  }

  /** Returns the expected contents of the log, in which line n is at offset n. */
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
