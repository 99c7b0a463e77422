package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Payloads;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Reads a stored log from its start. The time runs from the seek to the last record, so it includes
 * the first fetch. Used by one thread.
 */
public final class DrainLoad implements Load {
  /** The consumers of a stored log. */
  public interface Readers {
    /** Lets the requests of the previous turn end. */
    default void prepare() {}

    /** Starts to read the log from its first record. */
    void seekToStart();
  }

  /** Starts readers at the end of the log. */
  public interface Starter {
    Readers start(Consumer<ByteBuffer> handler) throws InterruptedException;
  }

  private final int records;
  private final Readers readers;
  private volatile Arrivals arrivals = new Arrivals();

  public DrainLoad(int records, Starter starter) throws InterruptedException {
    this.records = records;
    this.readers = starter.start(payload -> arrivals.add(Payloads.numberOf(payload)));
  }

  @Override
  public void prepare() {
    readers.prepare();
    arrivals = new Arrivals();
  }

  @Override
  public Histogram run() throws InterruptedException {
    readers.seekToStart();
    arrivals.await(records);
    return new Histogram(DIGITS);
  }
}
