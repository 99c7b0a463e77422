package io.raftlog.simulation.operations;

import io.raftlog.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A request to the {@link Bank}, and its decision.
 *
 * @param keys with several keys, the last key gets the opposite change of the first key, and the
 *     keys between them get an event without effect
 * @param change the change of the first key's balance; negative if there are several keys
 * @param padding the number of further events without effect, which cause snapshots
 * @param isStamped whether the events differ in each call, as they would with a timestamp
 */
record BankRequest(
    String id, List<String> keys, long change, int padding, boolean isStamped, Refusal refusal) {

  /** How the decision refuses an overdraft. */
  enum Refusal {
    NO_EVENTS,
    EXCEPTION,
    /** The decision returns its events regardless, and applying them throws. */
    INVALID_EVENT
  }

  /** Returns a different request that reuses the id. */
  BankRequest withAnotherAmount() {
    return new BankRequest(id, keys, 2 * change, padding, isStamped, refusal);
  }

  String description() {
    return "change by " + change;
  }

  boolean overdraws(Map<String, BankAccount> accounts) {
    return accounts.getOrDefault(keys.get(0), BankAccount.EMPTY).balance() + change < 0;
  }

  List<Message> decide(Map<String, BankAccount> accounts, int callNumber) {
    if (!overdraws(accounts)) {
      return events(callNumber);
    }
    return switch (refusal) {
      case NO_EVENTS -> List.of();
      case INVALID_EVENT -> events(callNumber);
      case EXCEPTION -> throw new BankAccount.OverdraftException();
    };
  }

  /** Returns the events of an accepted request. Each event's text is "CHANGE ID STAMP". */
  List<Message> events(int callNumber) {
    String suffix = " " + id + " " + (isStamped ? callNumber : 0);
    List<Message> events = new ArrayList<>();
    events.add(Message.ofText(change + suffix).withTextKey(keys.get(0)));
    for (int i = 1; i < keys.size(); i++) {
      long received = i == keys.size() - 1 ? -change : 0;
      events.add(Message.ofText(received + suffix).withTextKey(keys.get(i)));
    }
    for (int i = 0; i < padding; i++) {
      events.add(Message.ofText("0" + suffix).withTextKey(keys.get(0)));
    }
    return events;
  }

  static String idOf(String event) {
    return event.split(" ", -1)[1];
  }
}
