package io.raftlog.spring.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Rate-limits the log messages about frequent events, while still counting every event. The first
 * event of a kind is logged immediately, and further events are summarized in one line per
 * interval. Thread-safe.
 */
public final class RecurringWarnings {
  private static final long INTERVAL_SECONDS = 10;

  /**
   * The number of events that are not logged yet, and the action that writes the log line for the
   * latest of them.
   */
  private record Unlogged(long count, LongConsumer line) {}

  private final Executor afterInterval;

  /**
   * The unlogged events of each kind. Holds only the kinds that were logged during the last
   * interval.
   */
  private final Map<Object, Unlogged> kinds = new ConcurrentHashMap<>();

  public RecurringWarnings() {
    this(CompletableFuture.delayedExecutor(INTERVAL_SECONDS, TimeUnit.SECONDS));
  }

  public RecurringWarnings(Executor afterInterval) {
    this.afterInterval = afterInterval;
  }

  /** Adds an event. {@code line} writes the log line, given the number of events that it covers. */
  public void add(Object kind, LongConsumer line) {
    add(kind, 1, line);
  }

  private void add(Object kind, long count, LongConsumer line) {
    Unlogged unlogged =
        kinds.merge(
            kind, new Unlogged(0, line), (old, first) -> new Unlogged(old.count() + count, line));
    if (unlogged.count() == 0) {
      line.accept(count);
      afterInterval.execute(() -> flush(kind));
    }
  }

  /** Logs the remaining events now, because the process may exit before the interval ends. */
  public void flush() {
    List.copyOf(kinds.keySet()).forEach(this::flush);
  }

  private void flush(Object kind) {
    Unlogged unlogged = kinds.remove(kind);
    if (unlogged != null && unlogged.count() > 0) {
      add(kind, unlogged.count(), unlogged.line());
    }
  }
}
