package io.raftlog.jepsen.node;

import io.raftlog.AppendResult;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The producers that were registered in this process, the latest for each id. One stays open when
 * its id is registered elsewhere, so that only the log's fencing stops it. Thread-safe.
 */
final class Producers {
  private record Registered(Producer producer, String version, long nextSequence) {}

  private final RaftLog log;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Registered> byId = new HashMap<>();

  Producers(RaftLog log) {
    this.log = log;
  }

  /** Registers a producer. The result is its last sequence. */
  CompletableFuture<Long> register(String id, String version) {
    return log.producer(id).thenApply(producer -> keep(producer, version));
  }

  private long keep(Producer producer, String version) {
    long last = producer.lastSequence();
    lock.lock();
    try {
      Registered earlier = byId.put(producer.id(), new Registered(producer, version, last + 1));
      if (earlier != null) {
        earlier.producer().close();
      }
      return last;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Appends, unless the producer was replaced or would assign another sequence than the payloads
   * were made for. That happens after a refused append, or a request that was lost.
   */
  Optional<CompletableFuture<AppendResult>> append(
      String id, String version, long sequence, List<byte[]> payloads) {
    lock.lock();
    try {
      Registered own = byId.get(id);
      if (own == null || !own.version().equals(version) || own.nextSequence() != sequence) {
        return Optional.empty();
      }
      CompletableFuture<AppendResult> future = own.producer().append(payloads);
      if (!future.isCompletedExceptionally()) {
        byId.put(id, new Registered(own.producer(), version, sequence + payloads.size()));
      }
      return Optional.of(future);
    } finally {
      lock.unlock();
    }
  }
}
