package io.raftlog;

import java.util.List;
import java.util.OptionalLong;

/**
 * What one call of {@link RaftLog#consume} does.
 *
 * @param name the subscription's name
 * @param node where the consumer runs
 * @param state what it does
 * @param slices the slices that it owns, ascending
 * @param handled the records that it has handled
 * @param failures how often its handler has thrown
 * @param deadLetters the records that it has moved to the dead letters
 * @param blockedOffset the lowest offset that it cannot pass; see {@link RaftLog#skip}
 * @param problem why it cannot go on; empty unless it is blocked or repeats a record. Of a
 *     handler's exception it has only the class, since the message may quote a payload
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
    /** Owns no slice. */
    STANDBY,
    /** Handles records, waits for the next, or repeats one that may become a dead letter. */
    ACTIVE,
    /**
     * Repeats a record without a limit or a call of the log, waits for its dead letter log, or its
     * handler has not returned for a minute.
     */
    BLOCKED,
    /** Has ended. */
    STOPPED
  }

  /** Copies the slices. */
  public ConsumerStatus {
    slices = List.copyOf(slices);
  }
}
