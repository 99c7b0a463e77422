package io.raftlog.spi;

/**
 * Receives the outcome of a log's writes. Implemented by raftlog. Every method may be called from
 * any thread, by several concurrently, and from within {@link LogStorage#write}. The caller may
 * hold locks, since the listener calls no method of the storage. Each method returns quickly and
 * never throws.
 */
public interface StorageListener {
  /**
   * Reports that this write and all earlier writes are durable, and that reads find their entries.
   *
   * <p>The storage may report a write more than once. A call with a lower id than an earlier one
   * has no effect. An id above that of the last write stops the replica.
   *
   * @param writeId the last durable write's id
   */
  void onDurable(long writeId);

  /**
   * Reports that a write failed. Every later write fails too, and is also reported. The replica
   * stops permanently. Earlier writes that became durable are reported before this call, or not at
   * all.
   *
   * @param writeId the failed write's id
   * @param cause why the write failed; operators see its message
   */
  void onFailure(long writeId, Throwable cause);
}
