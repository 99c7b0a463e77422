package io.raftlog.cli;

import io.raftlog.admin.internal.ReplayPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the dead-letter records to replay, so that a consumer group handles each source record
 * once. After a seek backwards, a record has either succeeded or been dead-lettered again.
 */
final class ReplaySelection {
  /** Consecutive records of the dead-letter log, up to an exclusive offset. */
  record Range(long until, boolean isSkipped) {}

  private final List<ReplayPlan.Pending> pending;
  private final Set<Long> skipped = new HashSet<>();

  ReplaySelection(List<ReplayPlan.Pending> pending) {
    this.pending = pending;
    for (List<ReplayPlan.Pending> failures :
        pending.stream().collect(Collectors.groupingBy(ReplayPlan.Pending::origin)).values()) {
      // A lagging clock can make the last failure look older than the seek that caused it. A record
      // therefore counts as handled only if it also has more deliveries, including the first, than
      // failures.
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

  /** Counts the records that are replayed although the group may have handled them since. */
  long uncertainCount() {
    return pending.stream()
        .filter(letter -> letter.maybeRedelivered() && !skipped.contains(letter.offset()))
        .count();
  }

  int skippedCount() {
    return skipped.size();
  }

  /** Divides the dead-letter log up to an exclusive offset. Returns at least one range. */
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
