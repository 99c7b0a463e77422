package io.raftlog;

import io.raftlog.internal.support.ConsumerProblem;
import java.util.List;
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
 *     RaftLog#skip}; empty if no single record is known to be the cause. {@link
 *     RaftLog#failingRecords} lists the records of all slices
 * @param problem why the consumer is blocked, retrying, waiting or without slices, or else empty.
 *     It names only the classes of a handler's exception and its root cause, and the application's
 *     first stack frame, because a message may contain a payload. A consumer without another
 *     problem may show a warning, which begins with {@code warning:}. Programs should use {@link
 *     #problemKind} instead of parsing the text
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
    String problem) {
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

  /** Copies the slices. */
  public ConsumerStatus {
    slices = List.copyOf(slices);
  }

  /** {@return what the {@link #problem} is about, or {@link ProblemKind#NONE} if it is empty} */
  public ProblemKind problemKind() {
    return ConsumerProblem.kindOf(problem, blockedOffset);
  }
}
