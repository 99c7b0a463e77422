package io.raftlog.harness.audit;

import java.util.Arrays;

/**
 * The published records of one producer, with their acknowledged offsets. Written by the producer's
 * thread, and read by others after that thread has ended.
 */
public final class Ledger {
  private static final long NOT_ACKNOWLEDGED = -1;

  private final String producerId;
  private final RecordSource source;
  private final long[] offsets;

  /**
   * Creates a ledger in which no record is acknowledged yet. The ledger allocates one slot for each
   * record of {@code source}, so {@code source.count()} must not change afterwards.
   */
  public Ledger(String producerId, RecordSource source) {
    this.producerId = producerId;
    this.source = source;
    this.offsets = new long[Math.toIntExact(source.count())];
    Arrays.fill(offsets, NOT_ACKNOWLEDGED);
  }

  public String producerId() {
    return producerId;
  }

  public RecordSource source() {
    return source;
  }

  public void acknowledged(long sequence, long offset) {
    offsets[(int) sequence] = offset;
  }

  /** Whether every record is acknowledged. */
  public boolean isComplete() {
    return Arrays.stream(offsets).noneMatch(offset -> offset == NOT_ACKNOWLEDGED);
  }

  private boolean isAcknowledged(long sequence) {
    return offsets[(int) sequence] != NOT_ACKNOWLEDGED;
  }

  /**
   * Whether a record may be at an offset: either it was acknowledged there, or it was never
   * acknowledged.
   */
  public boolean allows(long sequence, long offset) {
    return !isAcknowledged(sequence) || offsets[(int) sequence] == offset;
  }
}
