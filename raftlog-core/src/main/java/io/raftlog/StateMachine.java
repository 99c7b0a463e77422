package io.raftlog;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * An application's state, which follows from a log's records alone. Each node has one instance, see
 * {@link RaftLogNode#replicated}. It needs no locks: calls never overlap, except that queries run
 * beside {@link #save}.
 *
 * <p>Every result must follow from the state and the record. Use no clock but {@link
 * LogRecord#timestamp}, no random numbers, no configuration, no iteration order of a {@code
 * HashMap}, and no other service.
 */
public interface StateMachine {
  /** The result of {@link #wakeAt} when no timer is set. */
  long NEVER = Long.MAX_VALUE;

  /**
   * Applies one command. Commands come in the log's order, each once for this instance. A record
   * that was appended to the log directly is a command too.
   *
   * <p>A refusal such as "out of stock" is an answer. An exception stops the machine on this node,
   * and this instance is discarded; see {@link StateMachineStoppedException}.
   *
   * @param command its payload was submitted; offset and timestamp are the same on every node
   * @return the answer for the submitter; may be empty, but not null. It is copied
   */
  byte[] apply(LogRecord command);

  /**
   * When {@link #onTime} is due next, for example the end of the earliest lease. It follows from
   * the state, so there are no timers to cancel or to save. Called after each change, so it must be
   * quick.
   *
   * @return milliseconds since 1970, or {@link #NEVER}
   */
  default long wakeAt() {
    return NEVER;
  }

  /**
   * Handles all timers that are due. Called before the first record whose timestamp has reached
   * {@link #wakeAt}, so at the same offset on every node. An idle log gets such a record by itself.
   *
   * @param nowMillis that record's timestamp. Afterwards {@link #wakeAt} must be later, or the
   *     machine stops
   */
  default void onTime(long nowMillis) {}

  /**
   * Writes the whole state, and changes nothing. One node does that for all. Meanwhile that node
   * answers local queries, and applies no commands.
   *
   * @param out streams into the log, and blocks while the log is busy; need not be flushed or
   *     closed
   * @throws IOException as {@code out} does. After any exception the snapshot is given up, and
   *     tried again later
   */
  void save(DataOutputStream out) throws IOException;

  /**
   * Reads all that {@link #save} wrote, into a new instance. Another version of the application may
   * have written it.
   *
   * @param in ends where {@code save} ended
   * @throws IOException when the state cannot be read; this instance is discarded
   */
  void load(DataInputStream in) throws IOException;
}
