package io.raftlog.internal.handles;

import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.Printable;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A durable subscription that follows the offset that an exporter stores in another system (the
 * external offset). The Kafka Connect plugin, which bundles this module, uses it. Thread-safe.
 *
 * <p>The external offset advances only when a record is exported. The subscription must also
 * advance past internal records, such as snapshots and timers, or it would hold back retention on
 * an idle log. It can therefore be ahead of the external offset. After a trim, the exporter must be
 * able to tell this harmless gap from lost records.
 *
 * <p>The operation that takes ownership of a subscription, a <i>claim</i>, stores a normally random
 * number called the <i>nonce</i>. This class encodes the external offset in that number. Such a
 * nonce certifies that no record between the external offset and the committed offset needs
 * exporting. A seek, a skip or a claim by another owner replaces the nonce, which withdraws that
 * guarantee.
 *
 * <p>This class is internal, because a public API for it would be permanent and have one user.
 */
public final class ExportSubscription {
  /**
   * The mask that is XORed with an external offset to form a positive nonce. The nonces are stored
   * in logs, so the mask must not change.
   */
  private static final long NONCE_MASK = 0x5a3c_96e1_7b2d_48f0L;

  /**
   * An owner generation (fencing token) that is never assigned, so that a commit which carries it
   * is always fenced.
   */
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

  /**
   * Returns the offset at which the export resumes, which is normally the external offset. If the
   * subscription is further ahead, and its nonce certifies that nothing in between needs exporting,
   * returns the subscription's committed offset instead.
   */
  public long resumeOffset(long externalOffset) {
    Subscribed known = log.subscribed(id);
    return known != null && known.nonce() == nonceOf(externalOffset)
        ? Math.max(externalOffset, known.position())
        : externalOffset;
  }

  /**
   * Returns the external offset that the subscription follows, or empty if it does not exist. If
   * its nonce certifies no external offset, returns its committed offset.
   */
  public OptionalLong externalOffset() {
    Subscribed known = log.subscribed(id);
    if (known == null) {
      return OptionalLong.empty();
    }
    long certified = known.nonce() ^ NONCE_MASK;
    return OptionalLong.of(
        certified >= 0 && certified < known.position() ? certified : known.position());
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
      // Someone else has moved the subscription beyond toOffset. Seek back if possible, because a
      // claim would certify that the skipped records need no export.
      return toOffset < log.status().startOffset()
          ? done()
          : log.seek(id.toString(), StartAt.offset(toOffset));
    }
    if (log.isSliced(id)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "subscription \"%s\" belongs to a consumer group with several slices; remove it, or use another name"
                  .formatted(Printable.of(id))));
    }
    return log.writes
        .append(new ControlRun.Claim(id, known == null ? 0 : known.generation(), nonce, toOffset))
        .thenCompose(
            claim -> {
              if (claim.answer() == PositionTable.Answer.FULL) {
                throw new TooManySubscriptionsException(
                    id.toString(), PositionTable.MAX_SUBSCRIPTIONS);
              }
              return claim.isDone() ? commit(claim.currentEpoch(), claim.next(), toOffset) : done();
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
