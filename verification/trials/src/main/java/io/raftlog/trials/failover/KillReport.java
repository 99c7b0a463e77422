package io.raftlog.trials.failover;

import java.util.List;
import java.util.Locale;

/**
 * The result of {@link KillNine}, which it prints as JSON in its last line.
 *
 * @param rounds how many times a leader was killed
 * @param appended how many records were acknowledged
 * @param lost how many sent records are missing, on the worst node
 * @param reordered how many records are out of order, on the worst node
 * @param duplicated how many records are in the log twice, on the worst node
 * @param failoverMillis for each round, the time from the kill until a surviving node acknowledged
 *     an append that was called after the kill; in ascending order
 * @param verified whether no record is lost, duplicated or out of order
 */
record KillReport(
    int rounds,
    long appended,
    long lost,
    long reordered,
    long duplicated,
    List<Long> failoverMillis,
    boolean verified) {

  KillReport {
    failoverMillis = failoverMillis.stream().sorted().toList();
  }

  /** Returns the report of a test that failed before the end. */
  static KillReport failed(int rounds) {
    return new KillReport(rounds, 0, 0, 0, 0, List.of(), false);
  }

  String json() {
    int count = failoverMillis.size();
    return String.format(
        Locale.ROOT,
        "{\"rounds\":%d,\"appended\":%d,\"lost\":%d,\"reordered\":%d,\"duplicated\":%d,"
            + "\"failoverMillis\":{\"p50\":%s,\"max\":%s},\"verified\":%b}",
        rounds,
        appended,
        lost,
        reordered,
        duplicated,
        count == 0 ? "null" : String.valueOf(failoverMillis.get((count - 1) / 2)),
        count == 0 ? "null" : String.valueOf(failoverMillis.get(count - 1)),
        verified);
  }
}
