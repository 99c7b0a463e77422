package io.raftlog.internal.remote.server;

import java.util.function.LongSupplier;

/**
 * A limited resource that the clients share. Any client may use the first third. Beyond that, each
 * client is limited to an equal share of two thirds, so a flood leaves capacity for a new client.
 * Owned by the endpoint's thread.
 */
final class Budget {
  /** One client's use of the budget. */
  final class Share {
    private long own;

    /** Whether the client may take more, regardless of the amount. */
    boolean hasRoom() {
      long most = capacity.getAsLong();
      return used <= most / 3
          || (used < most && own <= most / 3 * 2 / (users + (own == 0 ? 1 : 0)));
    }

    /** Takes an amount, or releases it if it is negative. */
    void add(long amount) {
      users -= own == 0 ? 0 : 1;
      own += amount;
      used += amount;
      users += own == 0 ? 0 : 1;
    }

    long taken() {
      return own;
    }
  }

  private final LongSupplier capacity;
  private long used;
  private int users;

  Budget(LongSupplier capacity) {
    this.capacity = capacity;
  }

  Share newShare() {
    return new Share();
  }

  /**
   * Whether an amount of known size may be taken. The second half of the budget is reserved for
   * increasingly small amounts.
   */
  boolean fits(long amount) {
    long most = capacity.getAsLong();
    return used < most / 2 || amount <= (most - used) / 4;
  }

  boolean isUsedUp() {
    return used >= capacity.getAsLong();
  }
}
