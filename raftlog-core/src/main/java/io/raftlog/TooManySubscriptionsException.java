package io.raftlog;

/**
 * The log has reached its limit of durable subscriptions, so no new one was created. Remove one
 * that is no longer needed ({@link RaftLog#subscriptions} lists them), then try again.
 */
public final class TooManySubscriptionsException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param name the subscription's name
   * @param limit the most durable subscriptions of a log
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
