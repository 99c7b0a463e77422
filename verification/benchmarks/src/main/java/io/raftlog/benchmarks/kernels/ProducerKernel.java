package io.raftlog.benchmarks.kernels;

import io.raftlog.LogOptions;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.replica.tables.Check;
import io.raftlog.internal.replica.tables.ProducerTable;
import java.util.Random;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the producer table, by checking and applying a producer's next run of consecutive
 * records.
 *
 * <p>The table's deduplication history is full, so each new run evicts old records. Producers take
 * turns in an order that differs from their order in memory. The lookup IDs are equal but not
 * identical to the table's IDs, like the IDs of a decoded entry. The checksums are precomputed, in
 * an array that all runs share.
 *
 * <p>Used by one thread. Not final, because JMH generates a subclass.
 */
@State(Scope.Thread)
public class ProducerKernel {
  /** The number of producers. */
  @Param({"1", "10000"})
  public int producers;

  /** The number of records in each run. */
  @Param({"1", "1000"})
  public int runRecords;

  private ProducerTable table = newTable();
  private ProducerId[] ids = {};
  private long[] nextSequences = {};
  private int[] crcs = {};
  private int turn;
  private long nextOffset;

  /** Called by JMH. */
  public ProducerKernel() {}

  private static ProducerTable newTable() {
    return new ProducerTable(
        new LogSettings(
            LogOptions.DEFAULT_MAX_PRODUCERS, LogOptions.DEFAULT_PRODUCER_EXPIRY.toNanos()));
  }

  /** Fills the table. */
  @Setup
  public void prepare() {
    table = newTable();
    ids = new ProducerId[producers];
    nextSequences = new long[producers];
    crcs = new Random(runRecords).ints(runRecords).toArray();
    turn = 0;
    nextOffset = 0;
    for (int i = 0; i < producers; i++) {
      ids[i] = id(i);
      checkAndApply();
    }
    Random random = new Random(producers);
    for (int i = 0; i < producers; i++) {
      ids[i] = id(i);
    }
    for (int i = producers - 1; i > 0; i--) {
      int other = random.nextInt(i + 1);
      ProducerId moved = ids[i];
      ids[i] = ids[other];
      ids[other] = moved;
    }
    while (nextOffset < 2L * ProducerTable.REMEMBERED_RECORDS) {
      checkAndApply();
    }
  }

  private static ProducerId id(int number) {
    return ProducerId.of("producer-" + number);
  }

  /**
   * Checks and applies one run.
   *
   * @return the result of the check
   */
  @Benchmark
  public Check checkAndApply() {
    int at = turn;
    turn = at + 1 == ids.length ? 0 : at + 1;
    ProducerId producer = ids[at];
    long sequence = nextSequences[at];
    Check check = table.check(producer, 0, sequence, crcs);
    table.apply(producer, sequence, crcs, nextOffset, 0);
    nextSequences[at] = sequence + crcs.length;
    nextOffset += crcs.length;
    return check;
  }

  ProducerTable table() {
    return table;
  }
}
