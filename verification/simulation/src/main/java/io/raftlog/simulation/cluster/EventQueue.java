package io.raftlog.simulation.cluster;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Runs scheduled events in virtual time. Events of the same time run in the order in which they
 * were scheduled.
 */
public final class EventQueue {
  private record Event(long timeNanos, long number, Runnable action) {}

  private static final Comparator<Event> ORDER =
      Comparator.comparingLong(Event::timeNanos).thenComparingLong(Event::number);

  private final PriorityQueue<Event> events = new PriorityQueue<>(ORDER);
  private long nowNanos;
  private long nextNumber;
  private Runnable check = () -> {};

  /** Sets a check that runs after every event. */
  public void afterEachEvent(Runnable action) {
    check = action;
  }

  /** Virtual time since the start of the run. */
  public long nowNanos() {
    return nowNanos;
  }

  public void after(long delayNanos, Runnable action) {
    at(nowNanos + Math.max(0, delayNanos), action);
  }

  public void at(long timeNanos, Runnable action) {
    events.add(new Event(Math.max(nowNanos, timeNanos), nextNumber++, action));
  }

  /** Runs all events up to a time, inclusive, and advances the virtual time to it. */
  public void runUntil(long timeNanos) {
    for (Event next = events.peek(); next != null && next.timeNanos <= timeNanos; ) {
      events.remove();
      nowNanos = next.timeNanos;
      next.action.run();
      check.run();
      next = events.peek();
    }
    nowNanos = timeNanos;
  }

  /** The number of events scheduled so far. */
  public long scheduled() {
    return nextNumber;
  }
}
