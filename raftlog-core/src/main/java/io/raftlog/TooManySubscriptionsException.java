package io.raftlog;

/**
 * Thrown when a durable subscription cannot be created because the log has reached its limit. Each
 * slice of a consumer group counts as one subscription. Use fewer slices or remove an unused
 * subscription ({@link RaftLog#subscriptions} lists all), then retry.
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
            + "\" does not fit: it would exceed the log's fixed limit of "
            + limit
            + " durable subscriptions, in which each slice counts. Use fewer slices or another log, or remove an unused subscription with `raftlog subscriptions remove`",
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
