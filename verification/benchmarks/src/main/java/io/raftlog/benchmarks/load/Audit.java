package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.SeenNumbers;
import java.time.Duration;
import java.util.List;

/**
 * The differences between the acknowledged records and the records on the replicas.
 *
 * @param lost acknowledged records that a replica lacks
 * @param duplicates records that a replica has more than once
 * @param foreign records of a replica that the load did not append
 */
record Audit(long lost, long duplicates, long foreign) {
  static final Audit CLEAN = new Audit(0, 0, 0);

  /** How long a replica may take to receive the last acknowledged records. */
  private static final Duration LAG_LIMIT = Duration.ofSeconds(60);

  private static final long POLL_MILLIS = 50;

  /** Checks the first {@code replicas} replicas, after each has had time to catch up. */
  static Audit of(
      Contender contender, int replicas, List<Payloads> payloads, AppendRun.Totals totals)
      throws InterruptedException {
    Audit worst = CLEAN;
    for (int replica = 0; replica < replicas; replica++) {
      long startNanos = System.nanoTime();
      Audit found = of(contender.seenBy(replica, payloads), totals);
      while (found.lost() > 0 && System.nanoTime() - startNanos < LAG_LIMIT.toNanos()) {
        Thread.sleep(POLL_MILLIS);
        found = of(contender.seenBy(replica, payloads), totals);
      }
      worst = worst.worseOf(found);
    }
    return worst;
  }

  private static Audit of(SeenNumbers seen, AppendRun.Totals totals) {
    // Must come first: reading count() makes the other fields visible.
    boolean empty = seen.count() == 0;
    long lost = 0;
    for (long number = 0; number < totals.appended(); number++) {
      if ((empty || !seen.contains(number)) && !totals.failed().contains(number)) {
        lost++;
      }
    }
    return new Audit(lost, seen.duplicates(), seen.foreign());
  }

  private Audit worseOf(Audit other) {
    return new Audit(
        Math.max(lost, other.lost),
        Math.max(duplicates, other.duplicates),
        Math.max(foreign, other.foreign));
  }
}
