package io.raftlog.internal.machine;

import io.raftlog.internal.support.Completions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds queries until the state can serve them, or they time out. Used only by the apply thread.
 */
final class Queries<S> {
  /**
   * A pending query.
   *
   * @param atLeast the state must have applied all records before this offset
   * @param isFinal tests whether a result completes the query; if not, the query runs again when
   *     the state changes
   * @param late completes the future if the deadline passes
   */
  record Query<S, T>(
      CompletableFuture<T> future,
      long atLeast,
      long deadlineNanos,
      Function<? super S, ? extends T> question,
      Predicate<T> isFinal,
      Runnable late) {}

  private static final long NOT_READY = -1;
  private static final long FAR_NANOS = TimeUnit.HOURS.toNanos(1);

  private final MachineLog log;
  private final Completions completions;
  private final List<Query<S, ?>> added = new ArrayList<>();
  private final List<Query<S, ?>> waiting = new ArrayList<>();
  private long askedOffset = NOT_READY;

  /**
   * The time at which {@link #work} next checks the waiting queries for timeouts and cancellations.
   */
  private long sweepNanos;

  /**
   * The earliest deadline of the waiting queries. The apply thread needs to wake up only for this
   * deadline.
   */
  private long deadlineNanos;

  Queries(MachineLog log, Completions completions) {
    this.log = log;
    this.completions = completions;
    this.sweepNanos = log.ports.nowNanos();
  }

  void add(Query<S, ?> query) {
    added.add(query);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Runs the new queries, and the waiting ones if the state has changed. Returns the nanoseconds
   * until the next deadline.
   *
   * @param state the state to query, or null while the state is not ready
   */
  long work(@Nullable S state, long nextOffset, long nowNanos) {
    long offset = state == null ? NOT_READY : nextOffset;
    boolean hasChanged = offset != askedOffset;
    askedOffset = offset;
    if (hasChanged || nowNanos - sweepNanos >= 0 || nowNanos - deadlineNanos >= 0) {
      sweepNanos = nowNanos + log.electionNanos();
      deadlineNanos = nowNanos + FAR_NANOS;
      waiting.removeIf(query -> tryFinish(query, hasChanged ? state : null, nowNanos));
    }
    for (Query<S, ?> query : added) {
      if (!tryFinish(query, state, nowNanos)) {
        waiting.add(query);
      }
    }
    added.clear();
    return deadlineNanos - nowNanos;
  }

  /**
   * Runs a query if the state has reached the query's offset, and times the query out if it is
   * still unfinished at its deadline. Returns whether the query is finished.
   */
  private boolean tryFinish(Query<S, ?> query, @Nullable S state, long nowNanos) {
    if (query.future().isDone()
        || (state != null
            && !log.isClosed()
            && query.atLeast() <= askedOffset
            && tryRun(query, state))) {
      return true;
    }
    if (nowNanos - query.deadlineNanos() >= 0) {
      completions.add(query.late());
      return true;
    }
    if (query.deadlineNanos() - deadlineNanos < 0) {
      deadlineNanos = query.deadlineNanos();
    }
    return false;
  }

  private <T> boolean tryRun(Query<S, T> query, S state) {
    try {
      T result = query.question().apply(state);
      if (!query.isFinal().test(result)) {
        return false;
      }
      completions.complete(query.future(), result);
    } catch (Throwable e) {
      completions.add(() -> query.future().completeExceptionally(e));
    }
    return true;
  }

  void failAll(RuntimeException cause) {
    waiting.addAll(added);
    added.clear();
    waiting.forEach(query -> completions.fail(query.future(), cause));
    waiting.clear();
  }
}
