package io.raftlog.internal.format.entry;

/**
 * A durable subscription's name.
 *
 * @param name the name in its stored form; the rules for producer ids apply
 */
public record SubscriptionId(ProducerId name) implements Subject {
  /**
   * Exists once the log has a state machine. Its position is the newest snapshot's offset, or 0.
   */
  public static final SubscriptionId SNAPSHOT = new SubscriptionId(ProducerId.internal("snapshot"));

  /** Its position tells how far a state machine has applied commands, and holds back no trim. */
  public static final SubscriptionId APPLIED = new SubscriptionId(ProducerId.internal("applied"));

  /** Exists once the log has a run of {@link RunKind#RESULTS}. It keeps no records from a trim. */
  public static final SubscriptionId RESULTS = new SubscriptionId(ProducerId.internal("results"));

  /**
   * Checks and encodes a name.
   *
   * @param name what the application calls its subscription
   * @return the id
   * @throws IllegalArgumentException when it is empty or longer than {@link
   *     EntryLayout#MAX_PRODUCER_ID_BYTES} bytes of UTF-8
   */
  public static SubscriptionId of(String name) {
    return new SubscriptionId(ProducerId.of(name));
  }

  @Override
  public String toString() {
    return name.toString();
  }
}
