package io.raftlog.internal.machine;

import io.raftlog.internal.format.entry.ProducerId;
import java.util.concurrent.CompletableFuture;

/**
 * Appends the internal {@link Signal} records that need no delivery guarantee, because their
 * senders repeat them when necessary. Used only by the apply thread.
 */
final class SignalSender {
  private final MachineLog log;
  private ProducerId producer;
  private long sequence;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

  SignalSender(MachineLog log) {
    this.log = log;
    this.producer = ProducerId.internal(log.newProducerName());
  }

  /** Whether the append of the last signal has completed or failed. */
  boolean isIdle() {
    return last.isDone();
  }

  void send(Signal signal) {
    if (last.isCompletedExceptionally()) {
      producer = ProducerId.internal(log.newProducerName());
      sequence = 0;
    }
    last = log.replica.appends().append(producer, 0, sequence++, signal.encode());
    var unused = last.whenComplete((result, thrown) -> log.ports.wakeUp());
  }
}
