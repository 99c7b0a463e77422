package io.raftlog;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a consumer's handler when this instance cannot process records but another instance
 * might, for example because it gets no database connection. Like any {@link RetryLaterException},
 * it does not count as a delivery attempt. In addition, the consumer is marked as unfit until a
 * handler call succeeds, or for 30 seconds. The slices of an unfit consumer move to another
 * instance if one is fit; otherwise the consumer keeps retrying.
 *
 * <p>If the cause affects only some keys, such as one tenant's database, throw {@link
 * RetryLaterException} instead, because this exception moves all slices of the instance. Pausing
 * and resuming the group ends the wait.
 */
public class UnfitInstanceException extends RetryLaterException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param reason what this instance lacks. Operators see it, so do not put a payload into it
   * @param delay how long to wait if the slice stays on this instance
   * @param cause the underlying failure, or null
   */
  public UnfitInstanceException(String reason, Duration delay, @Nullable Throwable cause) {
    super(reason, delay, cause);
  }
}
