package io.raftlog.trials.failover;

import io.raftlog.harness.audit.RecordSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Supplies records at a steady rate until it is stopped, and writes each sequence number to the
 * journal before the record is sent. The payload is derived from the producer id and the sequence
 * number, so another process can compute it. Owned by the producer's thread, except for {@link
 * #stop}.
 */
final class Load implements RecordSource {
  /** The time from one record to the next. */
  private static final Duration PACE = Duration.ofMillis(1);

  private static final int MAX_FILLER_BYTES = 200;

  private final String producerId;
  private final ProducerJournal journal;
  private final long first;
  private final long beganNanos = System.nanoTime();
  private volatile boolean stopped;

  Load(String producerId, ProducerJournal journal) {
    this.producerId = producerId;
    this.journal = journal;
    this.first = journal.acknowledged();
  }

  /** Returns the IDs of a node's producers. */
  static List<String> producersOf(String nodeId) {
    return List.of(nodeId + "-a", nodeId + "-b");
  }

  /** Computes the payload of a producer's record. */
  static byte[] payload(String producerId, long sequence) {
    SplittableRandom random = new SplittableRandom(producerId.hashCode() * 31L + sequence);
    String name = producerId + " " + sequence + " ";
    String filler = "x".repeat(random.nextInt(MAX_FILLER_BYTES));
    return (name + filler).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reconstructs the first {@code count} records of a producer, for verification after it has
   * stopped.
   */
  static RecordSource sent(String producerId, long count) {
    return new Sent(producerId, count);
  }

  private record Sent(String producerId, long count) implements RecordSource {
    @Override
    public byte[] payload(long sequence) {
      return Load.payload(producerId, sequence);
    }
  }

  /**
   * Supplies no new records from now on. Records that were sent before must still be acknowledged.
   */
  void stop() {
    stopped = true;
  }

  @Override
  public long count() {
    return stopped ? journal.sent() : Long.MAX_VALUE;
  }

  @Override
  public byte[] payload(long sequence) {
    long dueNanos = beganNanos + (sequence - first) * PACE.toNanos();
    long early = dueNanos - System.nanoTime();
    if (early > 0) {
      LockSupport.parkNanos(this, early);
    }
    journal.sending(sequence);
    return payload(producerId, sequence);
  }
}
