package io.raftlog.internal.handles;

import io.raftlog.StartAt;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.ExportSubscription;
import io.raftlog.internal.shared.Printable;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link ExportSubscription}. A claim stores a normally random number, the <i>nonce</i>.
 * This class encodes the external offset in that number, so anything that replaces the nonce
 * withdraws the certificate. Thread-safe.
 */
final class ExportHandle implements ExportSubscription {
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

  ExportHandle(NodeLog log, String name) {
    this.log = log;
    this.id = SubscriptionId.of(name);
  }

  @Override
  public CompletableFuture<?> checkPermission() {
    return log.writes.append(new ControlRun.Position(id, NO_GENERATION, 0));
  }

  @Override
  public long resumeOffset(long externalOffset) {
    Subscribed known = log.subscribed(id);
    return known != null && known.nonce() == nonceOf(externalOffset)
        ? Math.max(externalOffset, known.position())
        : externalOffset;
  }

  @Override
  public OptionalLong externalOffset() {
    Subscribed known = log.subscribed(id);
    if (known == null) {
      return OptionalLong.empty();
    }
    long certified = known.nonce() ^ NONCE_MASK;
    return OptionalLong.of(
        certified >= 0 && certified < known.position() ? certified : known.position());
  }

  @Override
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
