package io.raftlog.internal.shared.writes;

import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A producer that registers itself at its first append, and again after it has stopped, so that its
 * owner can use it for as long as the log exists. Thread-safe.
 */
public interface ReopeningProducer {
  /**
   * The settings of a producer.
   *
   * @param mayChangeId whether a fenced producer continues as {@code id/2}, then {@code id/3} and
   *     so on. Clients on one host have the same default id, and so each finds an id of its own
   * @param account counts the appends. Its rejection of new writes applies to the producer
   * @param onFailure receives each append's failure once, before the append's future does
   */
  record Settings(
      String id, boolean mayChangeId, WriteAccount account, Consumer<Throwable> onFailure) {}

  /** A log of a node or client. */
  interface Source {
    ReopeningProducer reopeningProducer(Settings settings);
  }

  /** An append whose caller has a timeout. */
  interface TimedAppend {
    CompletableFuture<AppendResult> future();

    /**
     * Fails the future on the calling thread. An append that is still queued is withdrawn, whereas
     * a sent append has an unknown outcome, and is still retried.
     */
    void timeOut(Duration timeout);
  }

  /** Creates a producer, which does nothing before its first append. */
  static ReopeningProducer on(RaftLog log, Settings settings) {
    if (log instanceof Source source) {
      return source.reopeningProducer(settings);
    }
    throw new IllegalArgumentException(
        "log %s must come from a RaftLogNode or a RaftLogClient, but was a %s"
            .formatted(log.id(), log.getClass().getName()));
  }

  /** Waits for capacity, and appends. Throws if the account rejects new writes. */
  CompletableFuture<AppendResult> send(List<Message> messages) throws InterruptedException;

  /** Appends, or fails if there is no capacity. A handler waits for capacity instead. */
  CompletableFuture<AppendResult> append(List<Message> messages);

  /**
   * Appends, or fails if there is no capacity. The append stays queued while no leader is known, so
   * that after a timeout its caller knows that nothing was appended.
   */
  TimedAppend appendTimed(List<Message> messages);

  /** Fails the queued appends. The account must already reject new writes. */
  void close();
}
