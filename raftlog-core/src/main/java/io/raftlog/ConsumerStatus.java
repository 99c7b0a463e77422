package io.raftlog;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of one consumer, which is one call of {@link RaftLog#consume}. The counts start at 0
 * with that call.
 *
 * @param name the name of the consumer group
 * @param node the member or client on which the consumer runs
 * @param state what the consumer is doing
 * @param slices the slices that the consumer owns, in ascending order
 * @param handled the number of records that were handled successfully
 * @param failures the number of handler calls that failed
 * @param deadLetters the number of records that were sent to the dead-letter log
 * @param blockedOffset the offset of a record that blocks a slice or is being retried, for {@link
 *     RaftLog#skip}; empty if no single record is known to be the cause. {@link #failingRecords}
 *     lists the records of all slices
 * @param problem why the consumer is blocked, retrying, waiting or without slices, or else empty.
 *     It names only the classes of a handler's exception and its root cause, and the application's
 *     first stack frame, because a message may contain a payload. A consumer without another
 *     problem may show a warning, which begins with {@code warning:}. Programs should use {@link
 *     #problemKind} instead of parsing the text
 * @param problemKind what the problem is about, or {@link ProblemKind#NONE} if it is empty
 * @param failingRecords the records that hold up the consumer's slices. Another instance reports at
 *     most about 25 of them, so a record that is not listed may still be failing
 * @param outboxBacklog the last count of the rows in the transactional outbox that the consumer's
 *     group relays; empty for any other consumer, or if this instance cannot count the rows
 * @param nextAttempt when the record that {@code problem} describes is retried, by the consumer's
 *     clock; empty unless its slice is in a backoff or a requested wait. For waiting keys, see
 *     {@link GroupStatus#waitingKeys}
 */
public record ConsumerStatus(
    String name,
    NodeId node,
    State state,
    List<Integer> slices,
    long handled,
    long failures,
    long deadLetters,
    OptionalLong blockedOffset,
    String problem,
    ProblemKind problemKind,
    List<FailingRecord> failingRecords,
    Optional<OutboxBacklog> outboxBacklog,
    Optional<Instant> nextAttempt) {
  /** What a consumer does. */
  public enum State {
    /**
     * The consumer is idle, because no slice (the group's equivalent of a partition) is assigned to
     * it.
     */
    STANDBY,
    /**
     * The consumer is handling records, waiting for new records, retrying a record that can still
     * go to the dead-letter log, or retrying a record that has failed only a few times.
     */
    ACTIVE,
    /**
     * The consumer is making no progress on at least one slice, or cannot take slices. {@link
     * ConsumerStatus#problem} gives the cause, such as a record that keeps failing, a missing
     * dead-letter log, or a handler that has been running for over a minute. Without a dead-letter
     * log, a record blocks from its fifth failure. It blocks earlier if it has reached {@link
     * ConsumeOptions#withAttempts}, or if its next backoff is 10 seconds or longer. With {@link
     * RetryLaterException}, a record blocks from its fifth wait, or from a wait of that length.
     */
    BLOCKED,
    /** The consumer was closed or has failed. */
    STOPPED
  }

  /**
   * A record that the consumer has failed to handle, and that holds up its slice.
   *
   * @param slice the index of the slice
   * @param offset the record's offset, which {@link RaftLog#skip} accepts
   * @param rootCause the class name of the root cause of the handler's last exception, without the
   *     message, which may contain a payload. Empty if the handler has not thrown on this consumer,
   *     for example because it hangs or the record cannot be read
   */
  public record FailingRecord(int slice, long offset, String rootCause) {}

  /**
   * The committed rows of a transactional outbox that have not been relayed to the log yet.
   *
   * @param dueRows the number of rows that are ready to be relayed
   * @param delayedRows the number of rows whose due time is in the future
   * @param oldestAge how long the oldest due row had been waiting when the rows were counted, or
   *     zero if none was due
   */
  public record OutboxBacklog(long dueRows, long delayedRows, Duration oldestAge) {
    /** Rejects negative values, and rounds the age down to milliseconds. */
    public OutboxBacklog {
      if (dueRows < 0 || delayedRows < 0 || oldestAge.isNegative()) {
        throw new IllegalArgumentException(
            "a backlog must not be negative, but was %s due rows, %s delayed rows and an age of %s"
                .formatted(dueRows, delayedRows, oldestAge));
      }
      oldestAge = Duration.ofMillis(oldestAge.toMillis());
    }
  }

  /** Copies the lists. */
  public ConsumerStatus {
    slices = List.copyOf(slices);
    failingRecords = List.copyOf(failingRecords);
  }
}
