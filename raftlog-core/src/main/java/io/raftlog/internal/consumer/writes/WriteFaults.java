package io.raftlog.internal.consumer.writes;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.CommandSkippedException;
import io.raftlog.Failure;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLogException;
import io.raftlog.RetryLaterException;
import io.raftlog.SequenceReusedException;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.UnreadableAnswerException;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.support.RefusedOperationException;
import io.raftlog.internal.support.UnknownLogException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the failures of a handler that are not its record's fault, because they come from a
 * log that the handler uses. Such a failure becomes a {@link RetryLaterException}, so it uses no
 * attempt. {@code WriteFaultsTest} lists all cases. Immutable.
 *
 * @param delay how long the slice waits after such a failure
 * @param hasLostProducer whether a producer has stopped because another writer uses its id
 */
public record WriteFaults(Duration delay, boolean hasLostProducer) {
  /** Whether a write that no producer has made would fail again, because of its own content. */
  static boolean isFaultOfRecord(Throwable failure) {
    return new WriteFaults(Duration.ZERO, false).ofWrite("", failure) == null;
  }

  /** Returns the wait after a write has failed, or null if the record is at fault. */
  public @Nullable RetryLaterException ofWrite(String logId, Throwable failure) {
    if (failure instanceof RetryLaterException later) {
      return later;
    }
    String what = "the handler's write to log %s has failed".formatted(logId);
    Throwable own = findOwn(failure);
    if (own != null) {
      return waitFor(what, own, failure);
    }
    return Causes.of(failure).anyMatch(IllegalArgumentException.class::isInstance)
        ? null
        : new RetryLaterException(what + " with " + failure.getClass().getName(), delay, failure);
  }

  /**
   * Returns the wait after the handler has thrown, or null if the record may be at fault.
   *
   * @param awaitedLog the log of a write for which the handler may have stopped waiting, or null
   * @param hasWaitedLong whether a write of the call was so slow that a deadline may have passed
   */
  public @Nullable RetryLaterException ofHandler(
      Throwable thrown, @Nullable String awaitedLog, boolean hasWaitedLong) {
    Throwable own = findOwn(thrown);
    if (own != null) {
      return waitFor("the handler's call to a log has failed", own, thrown);
    }
    RetryLaterException timeout = awaitedLog == null ? null : ofTimeout(thrown, awaitedLog);
    if (timeout != null) {
      return timeout;
    }
    return hasWaitedLong
        ? new RetryLaterException(
            "the handler has failed with %s after a long wait for a log"
                .formatted(thrown.getClass().getName()),
            delay,
            thrown)
        : null;
  }

  /** Returns the wait after the handler's wait for a log has timed out; null for other failures. */
  public @Nullable RetryLaterException ofTimeout(Throwable thrown, String logId) {
    return findOwn(thrown) == null && Causes.of(thrown).anyMatch(WriteFaults::isTemporary)
        ? new RetryLaterException(
            "the handler has stopped waiting for its write to log " + logId, delay, thrown)
        : null;
  }

  /** Returns the outermost of raftlog's own exceptions among the causes, or null. */
  private static @Nullable Throwable findOwn(Throwable thrown) {
    return Causes.of(thrown)
        .filter(
            cause ->
                cause instanceof RaftLogException
                    || cause instanceof UnknownLogException
                    || cause instanceof RefusedOperationException)
        .findFirst()
        .orElse(null);
  }

  private @Nullable RetryLaterException waitFor(String what, Throwable own, Throwable thrown) {
    if (concernsRecord(own)) {
      return null;
    }
    // The message of an unknown outcome quotes the request id, which may come from the record.
    String reason =
        own instanceof AppendOutcomeUnknownException
            ? what + ", and its outcome is unknown"
            : what + ": " + own.getMessage();
    return isTemporary(own)
        ? new RetryLaterException(reason, delay, thrown)
        : new UnfitInstanceException(reason, delay, thrown);
  }

  private boolean concernsRecord(Throwable own) {
    return (own instanceof SequenceReusedException && !hasLostProducer)
        || own instanceof SequenceTrimmedException
        || own instanceof CommandSkippedException
        || own instanceof UnreadableAnswerException
        || own instanceof OffsetOutOfRangeException
        || own instanceof OffsetTrimmedException;
  }

  private static boolean isTemporary(Throwable cause) {
    return Failure.of(cause).retry() == Failure.Retry.LATER;
  }
}
