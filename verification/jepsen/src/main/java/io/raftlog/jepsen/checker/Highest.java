package io.raftlog.jepsen.checker;

import java.util.Map;
import java.util.TreeMap;

/** Finds the highest of all numbers that were added before a given time. */
final class Highest {
  private final TreeMap<Long, Long> byMicros = new TreeMap<>();

  /** Adds a number. Times must not decrease from call to call. */
  void add(long micros, long number) {
    byMicros.put(micros, Math.max(number, before(micros + 1)));
  }

  /** The highest number from before a time, or -1 if there is none. */
  long before(long micros) {
    Map.Entry<Long, Long> last = byMicros.lowerEntry(micros);
    return last == null ? -1 : last.getValue();
  }
}
