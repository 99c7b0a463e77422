package io.raftlog.internal.shared.deadletters;

import io.raftlog.RaftLog;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Tells which records of a log were skipped with {@link RaftLog#skip}. A skip no longer counts once
 * a later seek has moved the group back to the record or before it. Immutable.
 *
 * @param timestamps when the leader appended each skip
 * @param completeFrom the offset from which all skips are known. The search is bounded, so it may
 *     have missed skips of earlier records
 */
public record SkippedRecords(Map<Skip, Long> timestamps, long completeFrom) {
  /** A record that a consumer group has skipped. */
  public record Skip(String group, long offset) {}

  /**
   * Returns when a consumer group skipped a record.
   *
   * @param group the name of the consumer group
   * @param offset the record's offset
   * @return the time by the leader's clock, or empty if no skip was found
   */
  public Optional<Instant> skippedAt(String group, long offset) {
    return Optional.ofNullable(timestamps.get(new Skip(group, offset))).map(Instant::ofEpochMilli);
  }
}
