package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RunCursor;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Finds one producer's runs in an entry without parsing the runs of all other producers. Immutable.
 */
final class RunIndex {
  /**
   * The values for each run of records: the hash of its producer, its position in the entry's
   * bytes, and the number of its first record in the entry.
   */
  private static final int FIELDS = 3;

  private final int[] runs;

  /** Indexes the runs that a new cursor returns. */
  RunIndex(RunCursor run) {
    int[] found = new int[FIELDS];
    int length = 0;
    for (int number = 0; run.nextRun(); number += run.count()) {
      if (!run.isControl()) {
        found = length < found.length ? found : Arrays.copyOf(found, 2 * length);
        found[length++] = run.producer().hashCode();
        found[length++] = run.runAt();
        found[length++] = number;
      }
    }
    this.runs = Arrays.copyOf(found, length);
  }

  /**
   * Moves the entry's cursor to each of a producer's runs, and passes the first record's number.
   */
  void forEach(ProducerId producer, RunCursor cursor, ObjIntConsumer<RunCursor> action) {
    int hash = producer.hashCode();
    for (int i = 0; i < runs.length; i += FIELDS) {
      if (runs[i] == hash && cursor.moveTo(runs[i + 1]).producer().equals(producer)) {
        action.accept(cursor, runs[i + 2]);
      }
    }
  }
}
