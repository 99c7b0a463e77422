package io.raftlog.trials.failover;

import io.raftlog.harness.audit.RecordSource;
import io.raftlog.trials.Lines;

/**
 * One producer's share of the lines: every n-th line, where n is the number of producers.
 *
 * @param lines all lines
 * @param records how many records all producers publish together
 * @param producer the number of this producer, from 0
 * @param producers the number of producers
 */
record Share(Lines lines, long records, int producer, int producers) implements RecordSource {
  @Override
  public long count() {
    return (records - producer + producers - 1) / producers;
  }

  @Override
  public byte[] payload(long sequence) {
    return lines.line(sequence * producers + producer);
  }
}
