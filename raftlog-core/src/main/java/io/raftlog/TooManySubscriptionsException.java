package io.raftlog;

/**
 * Thrown when a durable subscription cannot be created because the log has reached its limit.
 * Remove an unused subscription ({@link RaftLog#subscriptions} lists all), then retry.
 */
public final class TooManySubscriptionsException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param name the subscription's name
   * @param limit the maximum number of durable subscriptions per log
   */
  public TooManySubscriptionsException(String name, int limit) {
    super(
        "subscription \""
            + name
            + "\" was not created: the log has "
            + limit
            + " durable subscriptions already; remove an unused one with `raftlog subscriptions remove`",
        null);
  }

  private TooManySubscriptionsException(TooManySubscriptionsException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new TooManySubscriptionsException(this);
  }
}
