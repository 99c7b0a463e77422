package io.raftlog.internal.handles;

import io.raftlog.internal.format.entry.ClientNonces;
import io.raftlog.internal.format.entry.ControlRun.Registration;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.replica.log.ControlOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * Creates the log operations that open, renew and close a producer. Each is a <i>registration</i>,
 * which replaces the previous registration of the same producer id and fences its writer.
 * Thread-safe.
 */
final class Registrations {
  private Registrations() {}

  static Registration open(ProducerLog log, ProducerId producer, long replaces) {
    long random = log.nonce();
    return new Registration(
        producer, replaces, log.isRemote() ? ClientNonces.open(random) : random);
  }

  static Registration close(
      ProducerId producer, long replaces, long nextSequence, boolean resumes) {
    return new Registration(
        producer,
        replaces,
        resumes ? ClientNonces.closedResuming(nextSequence) : ClientNonces.closed(nextSequence));
  }

  /**
   * Registers a producer in place of its current registration. Retries without a limit if a
   * competing registration wins, because each retry means that another writer has made progress.
   */
  static CompletableFuture<ControlOutcome> takeOver(ProducerLog log, ProducerId producer) {
    return attempt(log, open(log, producer, 0));
  }

  private static CompletableFuture<ControlOutcome> attempt(ProducerLog log, Registration run) {
    return log.append(run)
        .thenCompose(
            outcome ->
                outcome.isDone()
                    ? CompletableFuture.completedFuture(outcome)
                    : attempt(
                        log,
                        new Registration(run.producer(), outcome.currentEpoch(), run.nonce())));
  }
}
