package io.raftlog.examples.ledger;

import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Accounts whose events are stored in a log. An event's key is its account, and its text is the
 * change of the balance in cents. Used by one thread, but any number of processes may change the
 * same accounts.
 */
final class Accounts {
  /** The state of an account, after the events before {@code version}. */
  static final class Account {
    long cents;
    long version;

    void apply(LogRecord event) {
      cents += Long.parseLong(event.text());
      // Set the version with each event, so that a read that fails halfway can be continued.
      version = event.offset() + 1;
    }
  }

  private final Events events;
  private final Map<String, Account> cache = new HashMap<>();

  Accounts(Events events) {
    this.events = events;
  }

  /** Opens an account, unless it exists. Version 0 means that the key must be new. */
  void open(String name, long cents) {
    events.append(name, 0, List.of(event(name, cents))).join();
  }

  /**
   * Moves money between two different accounts, at most once for an id. After an exception or a
   * crash, call it again with the same id, in any process.
   *
   * @return false if the balance is too low
   */
  boolean transfer(String id, String from, String to, long cents) {
    while (true) {
      Account source = load(from);
      Account target = load(to);
      // If an earlier call has made this transfer, the append below succeeds without a new record.
      if (source.cents < cents && events.find(id, from).join().isEmpty()) {
        return false;
      }
      Map<String, Long> versions = Map.of(from, source.version, to, target.version);
      List<Message> changes = List.of(event(from, -cents), event(to, cents));
      if (events.append(id, versions, changes).join().isAppended()) {
        return true;
      }
      // Another process has changed one of the accounts, so decide again.
    }
  }

  /** Brings an account up to date, by reading only the events that this process has not seen. */
  private Account load(String name) {
    Account account = cache.computeIfAbsent(name, key -> new Account());
    account.version = events.read(name, account.version, account::apply).join();
    return account;
  }

  private static Message event(String account, long cents) {
    return Message.ofText(Long.toString(cents)).withTextKey(account);
  }
}
