package io.raftlog.internal.shared.deadletters;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;

/**
 * Tells which dead-letter records need no replay, because a later {@link RaftLog#seek} redelivered
 * their source records. A seek counts as later if its timestamp is after the dead-letter record's
 * timestamp. Immutable.
 */
public interface Redeliveries {
  /**
   * Tells whether {@link #count} is 0 for every dead-letter record.
   *
   * @return true if no seek is known to redeliver any record
   */
  boolean isEmpty();

  /**
   * Tells whether the group is known to keep its offsets in a database.
   *
   * @return false until a consumer has checked the group's database
   */
  boolean isTransactional();

  /**
   * Tells whether the group's database decides if a copy is needed. No seek then counts.
   *
   * @param letter a dead-letter record of the group
   * @return whether it has a guard, even from before a restore of the log
   */
  boolean isGuarded(LogRecord letter);

  /**
   * Counts the seeks that are known to redeliver a record after it failed. The last seek counts
   * even if the group has not reached the record yet.
   *
   * @param letter a dead-letter record of the group
   * @return the number of seeks
   */
  long count(LogRecord letter);

  /**
   * Tells whether a record may have been redelivered after it failed. This includes the cases in
   * which the log does not show whether the record was redelivered, for example because it was
   * trimmed, or because a second seek followed before the group committed an offset.
   *
   * @param letter a dead-letter record of the group
   * @return false if no seek has redelivered the record
   */
  boolean isPossible(LogRecord letter);
}
