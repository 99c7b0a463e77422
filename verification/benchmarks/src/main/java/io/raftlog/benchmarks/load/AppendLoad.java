package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Payloads;
import org.HdrHistogram.Histogram;

/** Appends records, and waits for their acknowledgements. Used by one thread. */
public final class AppendLoad implements Load {
  private final Source source;
  private final int records;
  private final boolean isSequential;

  public AppendLoad(Row row, int records, Payloads payloads, Source.Sender sender) {
    this.source = new Source(payloads, sender, row.inFlight());
    this.records = records;
    this.isSequential = row.inFlight() == 1;
  }

  @Override
  public Histogram run() throws InterruptedException {
    Histogram latencies = new Histogram(DIGITS);
    if (isSequential) {
      for (int i = 0; i < records; i++) {
        long startNanos = System.nanoTime();
        source.send(1);
        source.flush();
        latencies.recordValue(System.nanoTime() - startNanos);
      }
    } else {
      source.send(records);
      source.flush();
    }
    return latencies;
  }
}
