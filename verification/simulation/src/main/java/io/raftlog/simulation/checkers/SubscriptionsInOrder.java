package io.raftlog.simulation.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that every subscriber receives each record of the log once and in order, starting with its
 * first one. Only records in a reported gap may be missing.
 */
final class SubscriptionsInOrder implements HistoryChecker {
  @Override
  public void check(History history, List<RecordKey> log) {
    Map<String, Long> next = new HashMap<>();
    List<Gap> gaps = history.gaps();
    int reported = 0;
    for (Delivery delivery : history.deliveries()) {
      for (; reported < gaps.size() && gaps.get(reported).time() < delivery.time(); reported++) {
        Gap gap = gaps.get(reported);
        Long due = next.put(gap.subscriber(), gap.toOffset());
        Violation.unless(
            due == null || due == gap.fromOffset(),
            name(),
            () -> "offset " + due + " was due: " + gap);
      }
      long expected = next.getOrDefault(delivery.subscriber(), delivery.offset());
      Violation.unless(
          delivery.offset() == expected,
          name(),
          () -> "offset " + expected + " was due: " + delivery);
      Violation.unless(
          delivery.offset() < log.size(),
          name(),
          () -> "the log has " + log.size() + " records: " + delivery);
      RecordKey there = log.get((int) delivery.offset());
      Violation.unless(
          there.equals(delivery.key()), name(), () -> there + " was delivered as " + delivery);
      next.put(delivery.subscriber(), expected + 1);
    }
  }
}
