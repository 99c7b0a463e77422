package io.raftlog.examples.broker;

import io.raftlog.Consistency;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.StateOptions;
import io.raftlog.TypedReplicated;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A blocking facade for the raftlog node and the catalog's state machine. Failures are thrown as
 * {@link Refusal}. Thread-safe.
 */
final class Store {
  /** Bounds the wait for calls that have no timeout of their own, such as a producer's appends. */
  private static final long TIMEOUT_SECONDS = 12;

  private static final long SNAPSHOT_BYTES = 1 << 20;

  final RaftLogNode node;
  final Replicated<Catalog> catalog;
  private final TypedReplicated<Catalog, Command, Outcome> commands;

  Store(RaftLogNode node) {
    this.node = node;
    commands =
        node.replicatedTyped(
            Broker.CATALOG, Catalog::new, StateOptions.DEFAULT.withSnapshotBytes(SNAPSHOT_BYTES));
    catalog = commands.machine();
  }

  Outcome submit(Command.Builder command) {
    Outcome outcome = result(commands.submit(command.build())).value();
    if (!outcome.getRefusal().isEmpty()) {
      throw new Refusal(Refusal.Code.valueOf(outcome.getRefusal()), outcome.getReason());
    }
    return outcome;
  }

  /**
   * Runs a linearizable query, which sees every change that any node has acknowledged. Fails if
   * this node cannot reach a majority.
   */
  <T> T query(Function<Catalog, T> question) {
    return result(catalog.query(Consistency.LINEARIZABLE, question));
  }

  <T> T queryLocally(Function<Catalog, T> question) {
    return queryLocally(ReadOptions.DEFAULT.timeout(), question);
  }

  <T> T queryLocally(Duration limit, Function<Catalog, T> question) {
    return result(catalog.query(ReadOptions.DEFAULT.withTimeout(limit), question));
  }

  /**
   * Returns a future that completes when the catalog satisfies the condition or the limit elapses.
   */
  CompletableFuture<?> when(Predicate<Catalog> condition, Duration limit) {
    return catalog.await(
        state -> condition.test(state) ? Optional.of(true) : Optional.empty(), limit);
  }

  /**
   * Returns a topic's log, or empty if this node has not yet created it or has already deleted it.
   */
  Optional<RaftLog> log(String topicId) {
    return node.findLog(topicId);
  }

  /**
   * Waits for a call's result, ignoring interrupts. A consumer's disconnect interrupts the thread,
   * which still needs the result in order to release a lease that was just granted.
   */
  static <T> T result(CompletableFuture<T> call) {
    try {
      return call.copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw Refusal.of(e);
    }
  }

  /** Waits until any of the futures completes, and cancels the others. */
  static void awaitAny(CompletableFuture<?>... events) throws InterruptedException {
    try {
      CompletableFuture.anyOf(events).get();
    } catch (ExecutionException e) {
      // The awaited offset may be trimmed during the wait. The caller's next read handles this
      // case.
      if (!(e.getCause() instanceof OffsetTrimmedException)) {
        throw Refusal.of(e);
      }
    } finally {
      Stream.of(events).forEach(event -> event.cancel(false));
    }
  }
}
