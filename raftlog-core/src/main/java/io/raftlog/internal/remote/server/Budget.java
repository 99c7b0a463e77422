package io.raftlog.internal.remote.server;

import java.util.function.LongSupplier;

/**
 * A limited resource that the clients share. While at most a third of it is in use, any client may
 * take more. Beyond that, each client is limited to an equal share of two thirds of the capacity,
 * so that a flood of requests leaves capacity for a new client. Used only by the thread that serves
 * clients.
 */
final class Budget {
  /** One client's use of the budget. */
  final class Share {
    private long usage;

    /**
     * Whether the client is within its share and may take more. The size of the next amount is not
     * considered.
     */
    boolean hasCapacity() {
      long max = capacity.getAsLong();
      return used <= max / 3
          || (used < max && usage <= max / 3 * 2 / (users + (usage == 0 ? 1 : 0)));
    }

    /** Takes an amount, or releases it if it is negative. */
    void add(long amount) {
      users -= usage == 0 ? 0 : 1;
      usage += amount;
      used += amount;
      users += usage == 0 ? 0 : 1;
    }

    long usage() {
      return usage;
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
   * Whether an amount may be taken. Any amount is allowed while less than half of the budget is
   * used. After that, an amount may be at most a quarter of what is left, so that small amounts
   * still fit.
   */
  boolean fits(long amount) {
    long max = capacity.getAsLong();
    return used < max / 2 || amount <= (max - used) / 4;
  }

  boolean isUsedUp() {
    return used >= capacity.getAsLong();
  }
}
