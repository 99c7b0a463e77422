package io.raftlog.internal.handles;

import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.concurrent.CompletableFuture;

/**
 * A subscription that follows an offset stored in another system. The Kafka Connect plugin, which
 * bundles this module, uses it. Any thread.
 *
 * <p>The external offset advances only when a record is exported. The subscription must also pass
 * snapshots and timers, or it would hold back retention on an idle log. After a trim, the exporter
 * must be able to tell such a gap from lost records. The claim's nonce therefore encodes the
 * external offset, which means: nothing from that offset to the committed offset needs exporting. A
 * seek, a skip or another owner replaces the nonce, and so withdraws that statement.
 */
public final class ExportSubscription {
  /**
   * Combined with an offset to form a positive nonce. It is stored in logs, so it must not change.
   */
  private static final long NONCE_MASK = 0x5a3c_96e1_7b2d_48f0L;

  /** No claim or seek ever gets this generation. */
  private static final long NO_GENERATION = Long.MAX_VALUE;

  private final NodeLog log;
  private final SubscriptionId id;

  /** Refers to a subscription on a log of a node or client, without creating or claiming it. */
  public ExportSubscription(RaftLog log, String name) {
    this.log = (NodeLog) log;
    this.id = SubscriptionId.of(name);
  }

  /**
   * Fails with {@link io.raftlog.AccessRefusedException} if a client may not use the subscription.
   * Sends a commit that is always fenced, so it changes nothing.
   */
  public CompletableFuture<?> checkPermission() {
    return log.writes.append(new ControlRun.Position(id, NO_GENERATION, 0));
  }

  /** Returns the external offset, or a later offset if nothing in between needs exporting. */
  public long resumeOffset(long externalOffset) {
    Subscribed known = log.subscribed(id);
    return known != null && known.nonce() == nonceOf(externalOffset)
        ? Math.max(externalOffset, known.position())
        : externalOffset;
  }

  /**
   * Creates or moves the subscription. Has no effect if another change comes first, so call it
   * periodically.
   *
   * @param toOffset the offset to commit; no record from the external offset up to this offset,
   *     exclusive, may need exporting
   */
  public CompletableFuture<?> tryMove(long externalOffset, long toOffset) {
    Subscribed known = log.subscribed(id);
    long nonce = nonceOf(externalOffset);
    if (known != null && known.nonce() == nonce) {
      return commit(known.generation(), known.position(), toOffset);
    }
    if (known != null && known.position() > toOffset) {
      // Someone else has moved it ahead. A claim would declare the skipped records exported.
      return toOffset < log.status().startOffset()
          ? done()
          : log.seek(id.toString(), StartAt.offset(toOffset));
    }
    if (log.isSliced(id)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "subscription \"%s\" belongs to a consumer group with several slices; remove it, or use another name"
                  .formatted(id)));
    }
    return log.writes
        .append(new ControlRun.Claim(id, known == null ? 0 : known.generation(), nonce, toOffset))
        .thenCompose(
            claim -> {
              if (claim.answer() == PositionTable.Answer.FULL) {
                throw new TooManySubscriptionsException(
                    id.toString(), PositionTable.MAX_SUBSCRIPTIONS);
              }
              return claim.isDone() ? commit(claim.inForce(), claim.next(), toOffset) : done();
            });
  }

  private CompletableFuture<Void> commit(long generation, long committedOffset, long toOffset) {
    return toOffset <= committedOffset
        ? done()
        : log.writes
            .append(new ControlRun.Position(id, generation, toOffset))
            .thenAccept(outcome -> {});
  }

  private static long nonceOf(long externalOffset) {
    return externalOffset ^ NONCE_MASK;
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
