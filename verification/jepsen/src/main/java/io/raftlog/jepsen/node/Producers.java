package io.raftlog.jepsen.node;

import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Holds the latest producer that this process has registered for each id. A producer stays open
 * when another process registers its id, so that only the log's fencing can stop it. Thread-safe.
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
        // Closing waits for the appends in flight, which must not block this callback.
        var unused = CompletableFuture.runAsync(earlier.producer()::close);
      }
      return last;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Appends through a registered producer. Returns empty if the producer was replaced, or if its
   * next sequence number differs from the number encoded in the payloads. The numbers differ after
   * a rejected append or a lost request.
   */
  Optional<CompletableFuture<AppendResult>> append(
      String id, String version, long sequence, List<byte[]> payloads) {
    lock.lock();
    try {
      Registered own = byId.get(id);
      if (own == null || !own.version().equals(version) || own.nextSequence() != sequence) {
        return Optional.empty();
      }
      CompletableFuture<AppendResult> future =
          own.producer().appendMessages(payloads.stream().map(Message::of).toList());
      if (!future.isCompletedExceptionally()) {
        byId.put(id, new Registered(own.producer(), version, sequence + payloads.size()));
      }
      return Optional.of(future);
    } finally {
      lock.unlock();
    }
  }
}
