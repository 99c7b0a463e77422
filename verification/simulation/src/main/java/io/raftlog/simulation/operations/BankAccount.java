package io.raftlog.simulation.operations;

import io.raftlog.Codec;

/**
 * The state of one key of the {@link Bank}. An event's text starts with the change of the balance.
 *
 * @param checksum covers all events in order, so that different histories give different states
 */
record BankAccount(long balance, long checksum) {
  static final BankAccount EMPTY = new BankAccount(0, 0);
  static final Codec<BankAccount> CODEC = Codec.TEXT.map(BankAccount::parse, BankAccount::toString);

  /** Refuses a payment or an event that exceeds the balance. */
  static final class OverdraftException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  BankAccount after(String event) {
    long next = balance + Long.parseLong(event.substring(0, event.indexOf(' ')));
    if (next < 0) {
      throw new OverdraftException();
    }
    return new BankAccount(next, 31 * checksum + event.hashCode());
  }

  private static BankAccount parse(String text) {
    String[] parts = text.split("/", -1);
    return new BankAccount(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  @Override
  public String toString() {
    return balance + "/" + checksum;
  }
}
