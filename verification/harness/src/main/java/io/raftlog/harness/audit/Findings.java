package io.raftlog.harness.audit;

import java.util.Locale;

/**
 * The errors in a node's log. When the findings of several logs are combined, each count is the
 * maximum.
 *
 * @param records the number of records in the log
 * @param lost published records that are missing
 * @param doubled duplicates of records with the same producer and sequence
 * @param reordered records that come after one with a higher sequence of the same producer
 * @param foreign records that were not published, or have other bytes
 * @param misplaced records that are not at their acknowledged offset, and records after a gap
 *     between offsets
 * @param digest a hash of the whole log, so equal logs have equal digests; empty for several logs
 *     that differ
 */
public record Findings(
    long records,
    long lost,
    long doubled,
    long reordered,
    long foreign,
    long misplaced,
    String digest) {
  public boolean isClean() {
    boolean isComplete = lost == 0 && doubled == 0 && reordered == 0;
    return isComplete && foreign == 0 && misplaced == 0 && !digest.isEmpty();
  }

  /** Combines the findings of two logs. */
  public Findings or(Findings other) {
    return new Findings(
        Math.max(records, other.records),
        Math.max(lost, other.lost),
        Math.max(doubled, other.doubled),
        Math.max(reordered, other.reordered),
        Math.max(foreign, other.foreign),
        Math.max(misplaced, other.misplaced),
        digest.equals(other.digest) ? digest : "");
  }

  public String describe() {
    if (!isClean()) {
      return String.format(
          Locale.ROOT,
          "WRONG: %,d records, of them %,d lost, %,d doubled, %,d reordered, %,d foreign, %,d misplaced",
          records,
          lost,
          doubled,
          reordered,
          foreign,
          misplaced);
    }
    return String.format(
        Locale.ROOT,
        "%,d records, each once, in its producer's order, where it was acknowledged; digest %s",
        records,
        digest);
  }
}
