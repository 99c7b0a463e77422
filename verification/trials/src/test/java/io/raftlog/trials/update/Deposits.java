package io.raftlog.trials.update;

import java.util.List;

/**
 * A decider with snapshots, on one member. The class loaders of all builds share this interface, so
 * it may use only JDK types.
 */
public interface Deposits {
  /** The number of events of a deposit, which is enough to cause a snapshot. */
  int EVENTS = 101;

  /** Creates the logs of the events and of the snapshots. */
  void createLogs();

  boolean hasLogs();

  /**
   * Decides a deposit. Each event adds 1 to the balance, and holds the balance before the deposit.
   *
   * @return the payloads of the stored events
   */
  List<String> deposit(String requestId) throws InterruptedException;

  /** Reads the balance, and returns whether a snapshot supplied it without any further event. */
  boolean readsOnlyASnapshot();

  /** Returns the number of snapshots that all members have saved. */
  long savedSnapshots();
}
