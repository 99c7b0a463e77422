package io.raftlog.internal.consumer.failures;

import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.subscription.Offsets;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the backoffs and requested waits that a group's consumers have stored in the log as
 * {@linkplain AttemptMarker attempt markers}. Thread-safe.
 *
 * <p>Before {@code resume} lifts a pause, it claims each waiting slice with a marker that keeps the
 * attempts and is already due. The caller does this instead of the owner, because the group may
 * have no running consumer.
 */
public record StoredWaits(LogPort log, ConsumerPorts ports) {
  /** Ends the waits of a group, and keeps the attempt counts. This instance must have caught up. */
  public CompletableFuture<Void> end(SubscriptionId group) {
    return CompletableFuture.allOf(
        log.positions().slicesOf(group).stream()
            .map(this::endWait)
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Claims a waiting slice with a marker that is already due. The claim fences an owner that is
   * still waiting, which then claims the slice again and finds the new marker.
   */
  private CompletableFuture<Void> endWait(SubscriptionId slice) {
    Subscribed known = log.positions().get(slice);
    long now = ports.wallMillis();
    AttemptMarker stored =
        known == null
            ? AttemptMarker.NONE
            : AttemptMarker.decode(known.nonce(), known.resumeOffset(), now);
    if (known == null || !stored.isPendingWait(now)) {
      return CompletableFuture.completedFuture(null);
    }
    // Store a backoff that has ended. After a clean marker, the next owner would wait for the whole
    // backoff of the record's last attempt.
    long nonce =
        new AttemptMarker(AttemptMarker.Kind.BACKOFF, stored.attempts(), now)
            .encode(known.resumeOffset(), ports.nonce(), now);
    return log.append(ControlRun.Claim.keepingKeys(slice, known.generation(), nonce))
        .thenCompose(
            outcome ->
                outcome.isDone()
                    ? CompletableFuture.completedFuture(null)
                    : new Offsets(log).caughtUp().thenCompose(end -> endWait(slice)));
  }
}
