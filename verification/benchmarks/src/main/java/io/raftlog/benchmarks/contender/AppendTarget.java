package io.raftlog.benchmarks.contender;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A log to which a load generator appends. */
public interface AppendTarget {
  /**
   * Waits until there is a leader. Later appends go to it. The appending thread calls this before
   * the first append, and again after an append has failed. Blocks.
   *
   * @throws Exception if there is no leader after a minute
   */
  void awaitLeader() throws Exception;

  /**
   * Appends a record through the leader. A {@link Contender} accepts calls from any thread. May
   * block while the contender does not accept more appends.
   *
   * @param payload belongs to the contender from now on; the caller does not change it
   * @return completes when the record is acknowledged: for a durable contender, when a majority has
   *     it on disk
   */
  CompletableFuture<?> append(byte[] payload);

  /**
   * Wraps an append function that finds a new leader by itself, so {@link #awaitLeader} does
   * nothing.
   */
  static AppendTarget of(Function<byte[], CompletableFuture<?>> call) {
    return new AppendTarget() {
      @Override
      public void awaitLeader() {}

      @Override
      public CompletableFuture<?> append(byte[] payload) {
        return call.apply(payload);
      }
    };
  }

  /**
   * Returns a target that distributes appends round-robin over targets created with {@link #of}.
   * Not thread-safe.
   */
  static AppendTarget inTurn(List<AppendTarget> targets) {
    Queue<AppendTarget> turns = new ArrayDeque<>(targets);
    return of(
        payload -> {
          AppendTarget next = turns.remove();
          turns.add(next);
          return next.append(payload);
        });
  }
}
