package io.raftlog;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Handles requests whose result depends on a key's history, such as a withdrawal that must not
 * overdraw its account. A call builds the key's state from its events, runs your decision, and
 * appends the decision's events if the key has not changed. After a conflict, the call starts
 * again. Created by {@link RaftLogs#decider}. Immutable and thread-safe.
 *
 * <pre>{@code
 * Decider<Long> accounts =
 *     node.decider("accounts", () -> 0L, (cents, event) -> cents + Long.parseLong(event.text()));
 *
 * boolean paid = accounts.decide(requestId, "acct-7", "withdraw 600",
 *     cents -> cents < 600 ? List.of() : List.of(Message.ofText("-600"))).isAppended();
 * }</pre>
 *
 * <p>Calls block, and run all of your functions on the calling thread. Every attempt builds a new
 * state, so your functions may modify the state that they receive. Concurrent decisions on one key
 * wait for each other within a member or client, so only different instances can conflict.
 *
 * <p>A decider stores only events that it can apply. It first tries them on a second copy of the
 * state, with provisional offsets and timestamps, and treats an exception like one from the
 * decision.
 *
 * <p>You may call a decider from a consumer's handler or a subscriber, but not from a future's
 * callback: raftlog's own callback threads reject the call with {@link IllegalStateException}, and
 * on a callback executor that you supplied, the call may wait for its own thread until it times
 * out.
 *
 * <p>Calls throw the exceptions that {@link Events} lists, without a wrapper. Once the log has been
 * trimmed, every call throws {@link OffsetTrimmedException}, because histories are incomplete and
 * request ids are forgotten.
 *
 * <p>No {@link Retention} makes that first trim; only {@link RaftLog#trimBefore} does.
 *
 * @param <S> the state of one key
 */
public interface Decider<S> {
  /**
   * Returns {@code logs.decider(logId, initial, apply)}.
   *
   * @param <S> the state of one key
   * @param logs the member or client
   * @param logId the name of the log with the events
   * @param initial creates the state of a key without events
   * @param apply returns the state after an event
   * @return the decider
   * @see RaftLogs#decider
   */
  static <S> Decider<S> of(
      RaftLogs logs, String logId, Supplier<S> initial, BiFunction<S, LogRecord, S> apply) {
    return logs.decider(logId, initial, apply);
  }

  /**
   * Returns a decider with another time limit for each call. The limit covers the wait for other
   * calls on the same keys, and all attempts. It does not interrupt your functions, and does not
   * extend the log's own timeouts for a single read or append.
   *
   * @param limit a positive duration; the default is 30 s
   * @return the new decider
   * @throws IllegalArgumentException if the limit is not positive
   */
  Decider<S> withTimeout(Duration limit);

  /**
   * Returns a decider that saves a key's state whenever it had to read more than 100 events, and
   * later reads only the events after that snapshot. A call that times out in a long history saves
   * its progress for the retry.
   *
   * <p>Snapshots are only a cache. If a snapshot is trimmed, cannot be read or saved, or no longer
   * matches the events after a restore, the call reads the whole history and has the same result.
   * Calls stop waiting for an unavailable snapshot log until it responds again.
   *
   * @param logId the log for the snapshots, whose keys the members must {@linkplain
   *     RaftLogNode.Builder#indexKeys index}. Several deciders may share this log
   * @param format names the state and its version, such as "balance-v1". Deciders with the same
   *     event log and format use each other's snapshots, so each kind of state needs its own
   *     format. Change it whenever the state's class, its initial value or the function that
   *     applies events changes
   * @param codec converts a state to bytes and back. A snapshot is saved only if it decodes to an
   *     equal state, so the state needs {@code equals}. A stored snapshot is ignored if its state
   *     encodes to another length, as it does after a field was added
   * @return the new decider
   * @throws IllegalArgumentException if {@code logId} is invalid, or is the log with the events
   */
  Decider<S> withSnapshots(String logId, String format, Codec<S> codec);

  /**
   * Returns a key's current state. The read is linearizable. Do not base an append on the result;
   * use {@link #decide(String, String, String, Function) decide} instead.
   *
   * @param key the key
   * @return a new state, which belongs to the caller
   * @throws NoLeaderException if the key could not be read in time
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  S state(String key) throws InterruptedException;

  /**
   * Decides a request on one key, and stores its events at most once. Retries and failures are as
   * for {@linkplain #decide(String, List, String, Function) several keys}.
   *
   * @param id identifies the request across retries; 1 to 255 bytes of UTF-8
   * @param key the key, which is set on each event that has none
   * @param request describes what is asked for, in a text that is equal in every retry
   * @param decision returns the events to append, or refuses the request by returning none or by
   *     throwing. It may run several times, even for a request that is already stored, so it must
   *     have no side effects
   * @return the stored events, or the refusal
   * @throws InterruptedException if the thread is interrupted; the request may be stored
   */
  Outcome decide(String id, String key, String request, Function<S, List<Message>> decision)
      throws InterruptedException;

  /**
   * Decides a request on several keys atomically, and stores its events at most once.
   *
   * <p>A retry with the same id, keys and request text returns the stored events, on any instance
   * and whatever its own decision returns or throws. Events may therefore contain the current time
   * or a trace id. A refusal is not stored, so its retry is decided again.
   *
   * <p>Refuse a request only because of the states. If the clock or another service declines it,
   * return an event that records this; otherwise an attempt that timed out can be stored after its
   * retry was refused. Pass every key that the decision depends on, because a key that it reads
   * with {@link #state} can change before the append.
   *
   * @param id identifies the request across retries; 1 to 255 bytes of UTF-8
   * @param keys distinct keys, in the same order in every retry
   * @param request describes what is asked for, such as "transfer 600", in a text that is equal in
   *     every retry. Only its hash is stored
   * @param decision receives the state of each key. It returns at least one event for every key,
   *     each with its key, or refuses the request by returning no event or by throwing an
   *     exception, which this method rethrows. It may run several times, even for a request that is
   *     already stored, so it must have no side effects. A run whose result is discarded may see
   *     states from different moments
   * @return the stored events, or the refusal
   * @throws SequenceReusedException if one of the keys has a different request with this id
   * @throws AppendOutcomeUnknownException if the request may be stored; retry with the same id
   * @throws NoLeaderException if the keys could not be read in time; this call stored nothing
   * @throws BackpressureException if the keys were busy for too long; this call stored nothing
   * @throws IllegalArgumentException if the keys are not distinct, the events do not match the
   *     keys, or the events exceed the log's limits
   * @throws IllegalStateException if called on a callback thread, or from a decision. A call from a
   *     decision is not detected on a thread of a {@code ForkJoinPool}, such as the common pool
   * @throws InterruptedException if the thread is interrupted; the request may be stored
   */
  Outcome decide(
      String id,
      List<String> keys,
      String request,
      Function<Map<String, S>, List<Message>> decision)
      throws InterruptedException;

  /** The result of a request. A retry has the result of the stored request. Immutable. */
  interface Outcome {
    /**
     * Returns the request's events as they are stored, without the headers that raftlog adds.
     *
     * @return the events in order, each with its key; empty if the decision refused the request
     */
    List<Message> events();

    /**
     * Tells a stored request from a refusal. If your decision records a declined request as an
     * event, read {@link #events} instead.
     *
     * @return whether the request's events are in the log, through this call or an earlier call
     */
    default boolean isAppended() {
      return !events().isEmpty();
    }
  }
}
