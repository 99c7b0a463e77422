package io.raftlog.spring.internal;

import io.raftlog.internal.shared.ModuleThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * Rate-limits the log messages about frequent events, while still counting every event. The first
 * event of a kind is logged immediately, and further events are summarized in one line per
 * interval. Thread-safe.
 */
public final class RecurringWarnings {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /**
   * The events of one kind that are not logged yet.
   *
   * @param line writes the log line for the latest event
   * @param timer ends the current interval
   */
  private record Unlogged(long count, LongConsumer line, Future<?> timer) {}

  private final BiFunction<Runnable, Duration, Future<?>> schedule;
  private final ReentrantLock lock = new ReentrantLock();

  /** Holds only the kinds that were logged during the last interval. */
  private final Map<Object, Unlogged> kinds = new HashMap<>();

  public RecurringWarnings() {
    this(ModuleThreads.timer("raftlog-warnings", 1)::schedule);
  }

  public RecurringWarnings(BiFunction<Runnable, Duration, Future<?>> schedule) {
    this.schedule = schedule;
  }

  /** Adds an event. {@code line} writes the log line, given the number of events that it covers. */
  public void add(Object kind, LongConsumer line) {
    lock.lock();
    try {
      Unlogged old = kinds.get(kind);
      if (old != null) {
        kinds.put(kind, new Unlogged(old.count() + 1, line, old.timer()));
        return;
      }
      beginInterval(kind, line);
    } finally {
      lock.unlock();
    }
    line.accept(1);
  }

  private void beginInterval(Object kind, LongConsumer line) {
    kinds.put(kind, new Unlogged(0, line, schedule.apply(() -> endInterval(kind), INTERVAL)));
  }

  private void endInterval(Object kind) {
    Unlogged unlogged;
    lock.lock();
    try {
      unlogged = kinds.remove(kind);
      if (unlogged == null || unlogged.count() == 0) {
        return;
      }
      beginInterval(kind, unlogged.line());
    } finally {
      lock.unlock();
    }
    unlogged.line().accept(unlogged.count());
  }

  /** Logs the remaining events at a shutdown, and cancels the timers so that their thread ends. */
  public void flush() {
    List<Unlogged> remaining;
    lock.lock();
    try {
      remaining = List.copyOf(kinds.values());
      kinds.clear();
    } finally {
      lock.unlock();
    }
    for (Unlogged unlogged : remaining) {
      unlogged.timer().cancel(false);
      if (unlogged.count() > 0) {
        unlogged.line().accept(unlogged.count());
      }
    }
  }
}
