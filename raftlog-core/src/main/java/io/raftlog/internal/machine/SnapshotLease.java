package io.raftlog.internal.machine;

import io.raftlog.AppendResult;
import io.raftlog.ProducerFencedException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.ControlOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The exclusive right to write a snapshot or to skip a command. A node acquires the lease in two
 * steps. It registers an internal producer, which fences the appends of earlier holders. It then
 * claims the subscription {@link SubscriptionId#SNAPSHOT}, which fences their offset commits. Used
 * only by the background thread; the methods block.
 */
final class SnapshotLease {
  private static final ProducerId PRODUCER = ProducerId.internal("snapshot");

  private final MachineLog log;
  private final long registration;
  private final ControlOutcome claim;
  private long nextSequence;

  /** Takes the lease from its current holder. */
  SnapshotLease(MachineLog log) {
    this.log = log;
    long nonce = log.ports.nonce();
    ControlOutcome registered =
        replace(log, old -> new ControlRun.Registration(PRODUCER, old, nonce));
    registration = registered.currentEpoch();
    nextSequence = registered.next();
    // Never claim with generation 0. Such a claim creates the subscription if it is missing, which
    // would bring back a state machine that was removed.
    claim =
        replace(
            log, old -> new ControlRun.Claim(SubscriptionId.SNAPSHOT, Math.max(1, old), nonce, 0));
  }

  /**
   * Replaces the current holder's registration or claim, in up to two attempts. If the first
   * attempt is rejected, the rejection identifies the current holder, which the second attempt then
   * replaces.
   */
  private static ControlOutcome replace(MachineLog log, LongFunction<ControlRun> replacing) {
    ControlOutcome first = log.decide(replacing.apply(0));
    return first.isDone() ? first : done(log.decide(replacing.apply(first.currentEpoch())));
  }

  private static ControlOutcome done(ControlOutcome outcome) {
    if (!outcome.isDone()) {
      throw new ProducerFencedException("snapshot", 0);
    }
    return outcome;
  }

  /**
   * Returns the offset of the newest snapshot. Earlier holders of the lease are fenced, so they can
   * no longer commit a newer snapshot.
   */
  long snapshotOffset() {
    return claim.next();
  }

  /**
   * Appends a signal; does not wait for the outcome. After a failure the lease can no longer be
   * used.
   */
  CompletableFuture<AppendResult> append(Signal signal) {
    RecordBodies body = signal.encode();
    long sequence = nextSequence++;
    return log.retryOnBackpressure(
        () -> log.replica.appends().append(PRODUCER, registration, sequence, body));
  }

  /** Commits the fully written snapshot at {@code offset}, which makes it the newest snapshot. */
  void commit(long offset) {
    done(
        log.decide(new ControlRun.Position(SubscriptionId.SNAPSHOT, claim.currentEpoch(), offset)));
  }
}
