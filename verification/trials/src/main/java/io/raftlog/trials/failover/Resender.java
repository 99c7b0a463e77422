package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import io.raftlog.Failure;
import io.raftlog.RaftLog;
import io.raftlog.harness.audit.RecordSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a tenth of the acknowledged records a second time, like a producer that crashed before it
 * stored the acknowledgement. It uses the same producer, sequence and payload, and all nodes in
 * turn. The log must not store these records again. Thread-safe.
 *
 * <p>The outcome {@code DUPLICATE} is not checked: if the leader fails meanwhile, either of the two
 * appends may have stored the record. The offset shows whether it was stored only once.
 */
final class Resender {
  private static final int ONE_IN = 10;
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

  private final List<Supplier<RaftLog>> nodes;
  private final int window;
  private final Semaphore permits;
  private final AtomicInteger turn = new AtomicInteger();
  private final AtomicLong resent = new AtomicLong();
  private final AtomicLong elsewhere = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /**
   * The outcomes of the repeated appends.
   *
   * @param resent how many records were appended again
   * @param elsewhere how many got a different offset than the first time; must be 0, as these
   *     records were stored twice
   * @param refused how many were rejected permanently; must be 0
   */
  record Outcome(long resent, long elsewhere, long refused) {
    boolean isClean() {
      return elsewhere == 0 && refused == 0;
    }
  }

  /**
   * Creates a resender.
   *
   * @param nodes the logs of all nodes
   * @param window the largest number of appends in flight
   */
  Resender(List<Supplier<RaftLog>> nodes, int window) {
    this.nodes = List.copyOf(nodes);
    this.window = window;
    this.permits = new Semaphore(window);
  }

  /**
   * Appends the record again if its sequence is a multiple of ten. Blocks while too many appends
   * are in flight.
   */
  void offer(Acknowledgement acknowledged, RecordSource source) throws InterruptedException {
    if (acknowledged.sequence() % ONE_IN == 0) {
      permits.acquire();
      resent.incrementAndGet();
      send(acknowledged, source.payload(acknowledged.sequence()));
    }
  }

  private void send(Acknowledgement first, byte[] payload) {
    RaftLog log = nodes.get(Math.floorMod(turn.getAndIncrement(), nodes.size())).get();
    CompletableFuture<AppendResult> unused =
        log.append(first.producerId(), first.sequence(), payload)
            .whenComplete((again, failure) -> onAnswer(first, payload, again, failure));
  }

  private void onAnswer(
      Acknowledgement first,
      byte[] payload,
      @Nullable AppendResult again,
      @Nullable Throwable failure) {
    if (again == null) {
      if (failure != null && Failure.of(failure).retry() != Failure.Retry.NEVER) {
        LATER.execute(() -> send(first, payload));
        return;
      }
      refused.incrementAndGet();
    } else if (again.offset() != first.result().offset()) {
      elsewhere.incrementAndGet();
    }
    permits.release();
  }

  /** Waits until all repeated appends have an outcome. */
  Outcome finish() throws InterruptedException {
    permits.acquire(window);
    return new Outcome(resent.get(), elsewhere.get(), refused.get());
  }
}
