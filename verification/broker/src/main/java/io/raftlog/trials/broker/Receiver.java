package io.raftlog.trials.broker;

import io.raftlog.examples.broker.proto.Message;
import io.raftlog.harness.TrialException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Records what one subscriber or group has received, and checks it. Thread-safe. */
final class Receiver {
  /** The delivery guarantee that the broker gives to a kind of subscriber. */
  enum Promise {
    ONCE_IN_ORDER,
    AT_LEAST_ONCE_IN_ORDER,
    AT_LEAST_ONCE
  }

  private final String name;
  private final Promise promise;
  private final List<Message> deliveries = new ArrayList<>();
  private final Set<Long> offsets = new HashSet<>();

  Receiver(String name, Promise promise) {
    this.name = name;
    this.promise = promise;
  }

  synchronized void add(List<Message> messages) {
    deliveries.addAll(messages);
    messages.forEach(message -> offsets.add(message.getOffset()));
  }

  synchronized int distinct() {
    return offsets.size();
  }

  /**
   * Compares the deliveries with the acknowledged messages, given as texts by offset. Returns a
   * line for the report.
   */
  synchronized String check(Map<Long, String> confirmed) {
    Set<Long> seen = new HashSet<>();
    for (Message message : deliveries) {
      long offset = message.getOffset();
      String got = name + " got offset " + offset;
      TrialException.unless(
          message.getText().equals(confirmed.get(offset)),
          got + " with a text that was not confirmed");
      TrialException.unless(
          offset <= seen.size() || promise == Promise.AT_LEAST_ONCE, got + " out of order");
      TrialException.unless(seen.add(offset) || promise != Promise.ONCE_IN_ORDER, got + " twice");
    }
    TrialException.unless(seen.equals(confirmed.keySet()), name + " lost messages");
    return String.format(
        Locale.ROOT,
        "%s: %d messages, 0 lost, %d delivered again%s",
        name,
        seen.size(),
        deliveries.size() - seen.size(),
        promise == Promise.AT_LEAST_ONCE ? "" : ", in order");
  }
}
