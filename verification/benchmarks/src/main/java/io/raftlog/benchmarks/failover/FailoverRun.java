package io.raftlog.benchmarks.failover;

import java.util.List;
import java.util.Map;

/**
 * The results of repeated failovers of one contender.
 *
 * @param contender the contender's label
 * @param round the number of the round, from 1
 * @param tuned whether it had settings that detect a dead leader sooner than the defaults
 * @param timing the settings that decide when a leader is considered dead
 * @param millis for each kill, milliseconds from the kill to the first acknowledgement of an append
 *     that was called afterwards; {@link Failover#LIMIT_SECONDS} if there was none in that time
 * @param stuck how many times appends did not resume, or the killed replica did not catch up after
 *     its restart, so that a new cluster was needed
 * @param acknowledged total number of acknowledged appends
 * @param lost acknowledged records that a replica lacked at the end
 * @param duplicates records that a replica had more than once
 * @param foreign records of a replica that the load had not appended
 */
public record FailoverRun(
    String contender,
    int round,
    boolean tuned,
    Map<String, String> timing,
    List<Double> millis,
    int stuck,
    long acknowledged,
    long lost,
    long duplicates,
    long foreign) {
  /** Makes the collections unmodifiable. */
  public FailoverRun {
    timing = Map.copyOf(timing);
    millis = List.copyOf(millis);
  }

  /** Returns the total number of lost, duplicated and unexpected records. */
  public long unsound() {
    return lost + duplicates + foreign;
  }
}
