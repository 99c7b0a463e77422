package io.raftlog.rocksdb;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the repairs in progress, so that the {@link Eraser} can wait for them. Thread-safe.
 * Without that wait, an erased entry could return:
 *
 * <ol>
 *   <li>A repair looks up the location of an entry, and stalls.
 *   <li>The entry is trimmed, its file is deleted, and the erasure is confirmed.
 *   <li>The repair creates the file again, and writes the entry.
 * </ol>
 */
final class RunningRepairs {
  /** One token for each thread that is repairing entries. */
  private final Set<Object> running = ConcurrentHashMap.newKeySet();

  /** Runs a repair, which must include its lookup of the entries' locations. */
  void run(Runnable repair) {
    Object token = new Object();
    running.add(token);
    try {
      repair.run();
    } finally {
      running.remove(token);
    }
  }

  /** Returns a test of whether all repairs that are running now have ended. */
  BooleanSupplier watchCurrent() {
    Set<Object> current = Set.copyOf(running);
    return () -> current.stream().noneMatch(running::contains);
  }
}
