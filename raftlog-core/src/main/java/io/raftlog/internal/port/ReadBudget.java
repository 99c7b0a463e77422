package io.raftlog.internal.port;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that a node holds for its readers: results on their way to the caller, and
 * records that subscribers have not taken yet. Any thread.
 *
 * <p>A record is a view of its entry, and keeps the whole entry in memory. Such results may take
 * half of the budget. The other half is for short results whose records are copies.
 */
public final class ReadBudget {
  /** A result of copies gets this part of the free bytes, so that some are left for the next. */
  private static final int COPY_PARTS = 64;

  private final long capacityBytes;
  private final AtomicLong heldBytes = new AtomicLong();

  public ReadBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** Counts the entries of a result, if they fit. */
  public boolean tryHoldEntries(ReadLease lease, long bytes) {
    boolean fits = heldBytes.get() + bytes <= capacityBytes / 2;
    if (fits) {
      hold(lease, bytes);
    }
    return fits;
  }

  /** The most bytes of a result of copies. Its first record may exceed that. */
  public long copyBytes() {
    return Math.max(0, capacityBytes - heldBytes.get()) / COPY_PARTS;
  }

  /** Counts bytes until the lease is released. */
  public void hold(ReadLease lease, long bytes) {
    Runnable giveBack = () -> heldBytes.addAndGet(-bytes);
    heldBytes.addAndGet(bytes);
    lease.onRelease(giveBack);
  }

  public long heldBytes() {
    return heldBytes.get();
  }
}
