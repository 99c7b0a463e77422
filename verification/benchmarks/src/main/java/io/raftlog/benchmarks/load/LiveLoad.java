package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Sends records, and waits until the consumers have handled them. Used by one thread, except for
 * {@link #handle}.
 *
 * <p>At a fixed rate, a latency runs from the record's scheduled send time to its handler. A send
 * that blocks therefore counts for all records that become due meanwhile.
 */
public final class LiveLoad implements Load {
  private final Arrivals arrivals = new Arrivals();
  private final Row row;
  private final int records;
  private final Source source;
  private volatile LongConsumer stopwatch = number -> {};
  private int perSecond;

  public LiveLoad(Row row, int records, Payloads payloads, Source.Sender sender) {
    this.row = row;
    this.records = records;
    this.perSecond = row.perSecond();
    this.source = new Source(payloads, sender, row.inFlight());
  }

  /** Handles one record for the consumers. May be called by any thread. */
  public void handle(ByteBuffer payload) {
    // Read first: once the last record of a turn is counted, the next turn may start.
    LongConsumer current = stopwatch;
    long number = Payloads.numberOf(payload);
    if (arrivals.add(number)) {
      current.accept(number);
    }
  }

  @Override
  public void pace(int perSecond) {
    this.perSecond = perSecond;
  }

  @Override
  public Histogram run() throws InterruptedException {
    Recorder latencies = new Recorder(DIGITS);
    if (perSecond > 0) {
      sendOnSchedule(latencies);
    } else {
      source.send(records);
    }
    source.flush();
    arrivals.await(source.sent());
    if (row.section() == Section.PIPELINE && arrivals.repeated() > 0) {
      throw new IllegalStateException(arrivals.repeated() + " records were duplicated");
    }
    return latencies.getIntervalHistogram();
  }

  private void sendOnSchedule(Recorder latencies) throws InterruptedException {
    long first = source.sent();
    long startNanos = System.nanoTime();
    int rate = perSecond; // the handlers' threads must not read the field
    LongUnaryOperator dueNanos =
        number -> startNanos + TimeUnit.SECONDS.toNanos(number - first) / rate;
    // The first tenth is not timed, because it wakes a system that was idle.
    long firstTimed = first + records / 10;
    stopwatch =
        number -> {
          if (number >= firstTimed) {
            latencies.recordValue(System.nanoTime() - dueNanos.applyAsLong(number));
          }
        };
    while (source.sent() < first + records) {
      long earlyNanos = dueNanos.applyAsLong(source.sent()) - System.nanoTime();
      if (earlyNanos > 0) {
        LockSupport.parkNanos(earlyNanos);
      } else {
        source.send(1);
      }
    }
  }
}
