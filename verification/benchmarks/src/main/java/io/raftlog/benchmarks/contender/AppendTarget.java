package io.raftlog.benchmarks.contender;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The target of a load: a log to which it appends. */
public interface AppendTarget {
  /**
   * Waits until there is a leader. Later appends go to it. The appending thread calls this before
   * the first append, and again after an append has failed. Blocks.
   *
   * @throws Exception if there is no leader after a minute
   */
  void awaitLeader() throws Exception;

  /**
   * Appends a record through the leader. A {@link Contender} takes calls from any thread. May block
   * while the contender does not accept more appends.
   *
   * @param payload belongs to the contender from now on; the caller does not change it
   * @return completes when the record is acknowledged: for a durable contender, when a majority has
   *     it on disk
   */
  CompletableFuture<?> append(byte[] payload);

  /** A target whose calls find a new leader by themselves. */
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

  /** A target for one thread, which appends to each of some targets of {@link #of} in turn. */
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
