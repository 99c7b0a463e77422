package io.raftlog;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Application state that is replicated by applying the same commands in the same order on every
 * member. Start one instance on each member with {@link RaftLogNode#replicated}. It needs no locks:
 * calls never overlap, except that queries may run concurrently with {@link #save}.
 *
 * <p>An implementation must be deterministic: every result depends only on the state and the
 * record. Use {@link LogRecord#timestamp} instead of the system clock. Do not use random numbers,
 * configuration, the iteration order of a {@code HashMap}, or other services.
 */
public interface StateMachine {
  /** The result of {@link #wakeAt} when no timer is set. */
  long NEVER = Long.MAX_VALUE;

  /**
   * Applies one command. Each instance receives each command once, in log order. A record that was
   * appended directly to the log is also a command.
   *
   * <p>Return a business failure such as "out of stock" as a response. An exception stops the state
   * machine on this node and discards this instance; see {@link StateMachineStoppedException}.
   *
   * @param command the record with the submitted payload; its offset and timestamp are the same on
   *     every node
   * @return the response for the submitter, which is copied; may be empty, but not null
   */
  byte[] apply(LogRecord command);

  /**
   * Returns when {@link #onTime} should run next, for example when the earliest lease expires.
   * Derive the time from the state; there are no timer objects to cancel or save. This method is
   * called after every change, so it must be quick.
   *
   * @return milliseconds since 1970, or {@link #NEVER}
   */
  default long wakeAt() {
    return NEVER;
  }

  /**
   * Handles all timers that are due. It is called before the first record whose timestamp has
   * reached {@link #wakeAt}, and therefore at the same offset on every node. If the log is idle,
   * raftlog appends an internal record to trigger the call.
   *
   * @param nowMillis that record's timestamp. Afterwards {@link #wakeAt} must return a later time,
   *     or the state machine stops
   */
  default void onTime(long nowMillis) {}

  /**
   * Writes the whole state as a snapshot, without changing it. One node writes the snapshot for the
   * whole cluster. Meanwhile that node serves local queries but applies no commands.
   *
   * @param out streams into the log, and blocks while the log is busy; need not be flushed or
   *     closed
   * @throws IOException if writing fails. After any exception, the snapshot is abandoned and
   *     retried later
   */
  void save(DataOutputStream out) throws IOException;

  /**
   * Restores the state into a new instance. It must read everything that {@link #save} wrote,
   * possibly in another version of the application.
   *
   * @param in the bytes of the snapshot
   * @throws IOException when the state cannot be read; this instance is discarded
   */
  void load(DataInputStream in) throws IOException;
}
