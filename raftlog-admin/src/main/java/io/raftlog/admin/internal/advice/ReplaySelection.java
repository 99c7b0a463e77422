package io.raftlog.admin.internal.advice;

import io.raftlog.admin.internal.protocol.ReplayPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses which dead-letter records to replay, so that a consumer group handles each source record
 * once. A dead letter is skipped if a backward seek has since redelivered its source record,
 * because that record has then either succeeded or produced a newer dead letter.
 */
final class ReplaySelection {
  /**
   * A range of the dead-letter log that is either replayed or skipped. It starts where the previous
   * range ends, and ends before offset {@code until}.
   */
  record Range(long until, boolean isSkipped) {}

  private final List<ReplayPlan.Pending> pending;
  private final Set<Long> skipped = new HashSet<>();

  ReplaySelection(List<ReplayPlan.Pending> pending) {
    this.pending = pending;
    for (List<ReplayPlan.Pending> failures :
        pending.stream().collect(Collectors.groupingBy(ReplayPlan.Pending::origin)).values()) {
      // Replay only the source record's newest dead letter, or none if a redelivery succeeded.
      // Assume success if a seek redelivered the record after its last failure, and there were more
      // deliveries (including the first) than failures. The second check is needed because clock
      // skew can make a failed redelivery look older than its seek.
      boolean isSettled =
          failures.get(failures.size() - 1).redeliveries() > 0
              && failures.get(0).redeliveries() >= failures.size();
      failures
          .subList(0, isSettled ? failures.size() : failures.size() - 1)
          .forEach(letter -> skipped.add(letter.offset()));
    }
  }

  boolean skips(long offset) {
    return skipped.contains(offset);
  }

  /**
   * Counts the dead letters that will be replayed although a seek may already have redelivered
   * their source records.
   */
  long uncertainCount() {
    return pending.stream()
        .filter(letter -> letter.maybeRedelivered() && !skipped.contains(letter.offset()))
        .count();
  }

  int skippedCount() {
    return skipped.size();
  }

  /**
   * Splits the dead-letter records before offset {@code until} into alternating ranges to replay
   * and to skip. Returns at least one range.
   */
  List<Range> ranges(long until) {
    List<Range> ranges = new ArrayList<>();
    boolean isSkipped = !pending.isEmpty() && skipped.contains(pending.get(0).offset());
    for (ReplayPlan.Pending letter : pending) {
      if (skipped.contains(letter.offset()) != isSkipped) {
        ranges.add(new Range(letter.offset(), isSkipped));
        isSkipped = !isSkipped;
      }
    }
    ranges.add(new Range(until, isSkipped));
    return ranges;
  }
}
