package io.raftlog.simulation.checkers;

/**
 * Records that a subscriber was told it would not receive, because the log was trimmed.
 *
 * @param subscriber the subscriber's name
 * @param fromOffset the first record that was left out
 * @param toOffset the next record after the gap
 * @param time the time of the report
 */
record Gap(String subscriber, long fromOffset, long toOffset, long time) {}
