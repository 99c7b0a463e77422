package io.raftlog.internal.node.schedule;

import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Orders logs by their deadlines. A busy log postpones its deadline in every round, so a timer is
 * not moved each time. It keeps its earlier time, and is moved to the actual deadline when it
 * fires. Used only by the event loop.
 */
final class Timers {
  /** The time at which a log's deadline is checked. {@code number} breaks ties. */
  record Timer(long nanos, long number, ScheduledLog log) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      return nanos == other.nanos
          ? Long.compare(number, other.number)
          : Long.signum(nanos - other.nanos);
    }
  }

  private final TreeSet<Timer> timers = new TreeSet<>();
  private long lastNumber;

  /** Updates the timer after the log's deadline has changed. */
  void set(ScheduledLog log) {
    if (log.timer == null || log.deadlineNanos - log.timer.nanos() < 0) {
      move(log);
    }
  }

  private void move(ScheduledLog log) {
    Timer timer = new Timer(log.deadlineNanos, ++lastNumber, log);
    timers.add(timer); // Add first, so that the old timer stays if memory runs out.
    cancel(log);
    log.timer = timer;
  }

  void cancel(ScheduledLog log) {
    if (log.timer != null) {
      timers.remove(log.timer);
      log.timer = null;
    }
  }

  /**
   * Passes each log whose deadline has expired to {@code due}. Such a log has no timer until {@link
   * #set} is called again.
   */
  void fire(long nowNanos, Consumer<ScheduledLog> due) {
    while (!timers.isEmpty() && nowNanos - timers.first().nanos() >= 0) {
      ScheduledLog log = timers.first().log();
      if (nowNanos - log.deadlineNanos >= 0) {
        due.accept(log);
        cancel(log);
      } else {
        move(log);
      }
    }
  }

  /**
   * Returns the time of the earliest timer, or {@code otherwiseNanos} if that is earlier or there
   * is no timer.
   */
  long nextNanos(long otherwiseNanos) {
    return timers.isEmpty() || otherwiseNanos - timers.first().nanos() < 0
        ? otherwiseNanos
        : timers.first().nanos();
  }
}
