package io.raftlog.trials.failover;

import java.util.OptionalLong;

/**
 * The result of {@link Failover}, which it prints as JSON in its last line.
 *
 * @param records how many records the test should publish
 * @param appended how many records were acknowledged
 * @param duplicates how many appends were deduplicated after being resent, either on purpose or
 *     because the first outcome was lost
 * @param lost how many records are missing, on the worst node
 * @param reordered how many records are out of order, on the worst node
 * @param failoverMillis the time from the kill until the first acknowledgement of an append that
 *     was called after it
 * @param appendsPerSecond the number of records divided by the time from the first append to the
 *     last acknowledgement, which includes the failover and all repeated appends
 * @param verified whether no record is lost, duplicated or out of order
 */
record Report(
    long records,
    long appended,
    long duplicates,
    long lost,
    long reordered,
    OptionalLong failoverMillis,
    long appendsPerSecond,
    boolean verified) {

  /** Returns the report of a test that failed before the end. */
  static Report failed(long records) {
    return new Report(records, 0, 0, 0, 0, OptionalLong.empty(), 0, false);
  }

  String json() {
    return "{\"records\":"
        + records
        + ",\"appended\":"
        + appended
        + ",\"duplicates\":"
        + duplicates
        + ",\"lost\":"
        + lost
        + ",\"reordered\":"
        + reordered
        + ",\"failoverMillis\":"
        + (failoverMillis.isPresent() ? String.valueOf(failoverMillis.getAsLong()) : "null")
        + ",\"appendsPerSecond\":"
        + appendsPerSecond
        + ",\"verified\":"
        + verified
        + "}";
  }
}
