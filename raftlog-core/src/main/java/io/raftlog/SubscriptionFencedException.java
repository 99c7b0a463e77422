package io.raftlog;

/**
 * Thrown when the durable subscription was claimed again, on this or another node, or was removed.
 * This call has not changed the committed offset, and never will. Do not retry: the new owner
 * continues from the committed offset. To take over again, claim a new {@link Subscription}.
 *
 * <p>A {@link ConsumerFeed} ends with this exception only if its consumer group was removed.
 */
public final class SubscriptionFencedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param name the subscription's name
   */
  public SubscriptionFencedException(String name) {
    this(name, "has been claimed again or removed; only its current owner may commit offsets");
  }

  /**
   * Creates the exception with a specific reason.
   *
   * @param name the subscription's name
   * @param reason what happened, as the rest of a sentence that begins with the subscription
   */
  public SubscriptionFencedException(String name, String reason) {
    super("subscription \"%s\" %s".formatted(name, reason), null);
  }

  private SubscriptionFencedException(SubscriptionFencedException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new SubscriptionFencedException(this);
  }
}
