package io.raftlog.internal.shared;

import io.raftlog.RaftLog;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A durable subscription that follows the offset that an exporter stores in another system (the
 * external offset). The Kafka Connect plugin uses it. Thread-safe.
 *
 * <p>The external offset advances only when a record is exported. The subscription must also
 * advance past internal records, such as snapshots and timers, or it would hold back retention on
 * an idle log. It can therefore be ahead of the external offset. After a trim, the exporter must be
 * able to tell this harmless gap from lost records.
 *
 * <p>The subscription therefore stores a <i>certificate</i> that no record between the external
 * offset and the committed offset needs exporting. A seek, a skip or a claim by another owner
 * withdraws it.
 */
public interface ExportSubscription {
  /** Implemented by the logs of nodes and clients. */
  interface Source {
    ExportSubscription exportSubscription(String name);
  }

  /** Refers to a subscription on a log of a node or client, without creating or claiming it. */
  static ExportSubscription of(RaftLog log, String name) {
    return ((Source) log).exportSubscription(name);
  }

  /**
   * Fails with {@link io.raftlog.AccessRefusedException} if a client may not use the subscription.
   * Sends a commit that is always fenced, so it changes nothing.
   */
  CompletableFuture<?> checkPermission();

  /**
   * Returns the offset at which the export resumes, which is normally the external offset. If the
   * subscription is further ahead, and it certifies that nothing in between needs exporting,
   * returns the subscription's committed offset instead.
   */
  long resumeOffset(long externalOffset);

  /**
   * Returns the external offset that the subscription follows, or empty if it does not exist. If it
   * certifies no external offset, returns its committed offset.
   */
  OptionalLong externalOffset();

  /**
   * Creates or moves the subscription. Has no effect if another change comes first, so call it
   * periodically.
   *
   * @param toOffset the offset to commit; no record from the external offset up to this offset,
   *     exclusive, may need exporting
   */
  CompletableFuture<?> tryMove(long externalOffset, long toOffset);
}
