package io.raftlog;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs a {@link StateMachine} on this node; created by {@link RaftLogNode#replicated}. Every method
 * works on every node and any thread. Only {@link #close} blocks. Futures complete on the node's
 * callback executor.
 *
 * <p>Every future may fail with {@link StateMachineStoppedException}, {@link NodeClosedException},
 * {@link LogFailedException}, or {@link BackpressureException} when too many calls wait.
 *
 * @param <S> the application's state machine
 */
public interface Replicated<S extends StateMachine> extends AutoCloseable {
  /**
   * Submits a command, which is applied at most once. The future completes when the command is
   * durable on a majority, and this node has applied it. Commands are applied in the order of the
   * calls on this node.
   *
   * <p>After the log's append timeout the future fails with {@link NoLeaderException} or {@link
   * AppendOutcomeUnknownException}, and so do the commands behind it. After an unknown outcome,
   * only a command with a request id can be repeated safely; see also {@link #submitUntilAnswered}.
   *
   * @param command copied
   * @return the answer
   * @throws IllegalArgumentException when the command is over the log's payload limit
   */
  CompletableFuture<Answer> submit(byte[] command);

  /**
   * Submits a command that a client may repeat, for example with an {@code Idempotency-Key}. The
   * same id again, on any node and after any crash, changes nothing and gets the first answer, for
   * at least {@link StateOptions#requestExpiry}.
   *
   * <p>The future fails as that of {@link #submit(byte[])} does; also with {@link
   * SequenceReusedException} when the id is known with another command, and with {@link
   * BackpressureException} when there is no room to remember another id. Then the command was not
   * applied.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command copied; with the id and 45 more bytes it must fit into the log's payload limit
   * @return the answer
   * @throws IllegalArgumentException when the id or the command is over its limit
   */
  CompletableFuture<Answer> submit(String requestId, byte[] command);

  /**
   * Submits a command that is applied exactly once, and has no time limit. Without a leader or
   * after an unknown outcome, this node sends it again by itself, as a {@link Producer} does. That
   * takes no room for request ids. Commands are applied in the order of these calls on this node; a
   * command of {@link #submit} may pass one that is sent again.
   *
   * <p>{@link BackpressureException} comes at once or never. Later the future fails only when the
   * machine stops or is closed, or with {@link AppendOutcomeUnknownException} when this node was
   * cut off for so long that the log has dropped the command's record or its producer. Cancelling
   * the future does not withdraw the command.
   *
   * @param command copied
   * @return the answer
   * @throws IllegalArgumentException when the command is over the log's payload limit
   */
  default CompletableFuture<Answer> submitUntilAnswered(byte[] command) {
    throw new UnsupportedOperationException("submitUntilAnswered");
  }

  /**
   * Reads the state. A local query sees every command that was answered on this node, also before a
   * crash; so after a start it waits until the node has had a leader. A linearizable one sees every
   * command that was answered on any node before this call.
   *
   * <p>After the timeout the future fails with {@link NoLeaderException} or {@link
   * StaleReadException}. It also fails with an exception of the question, which does not stop the
   * machine.
   *
   * @param options {@code consistency}, {@code atLeast}, {@code maxStaleness} and {@code timeout}
   *     apply
   * @param question runs between two commands, so it must be quick. It must not change the state,
   *     nor return a part of it that may change
   * @param <T> the type of the result
   * @return the question's result
   */
  <T> CompletableFuture<T> query(ReadOptions options, Function<? super S, ? extends T> question);

  /**
   * Reads the state, with a timeout of 10 seconds; see {@link #query(ReadOptions, Function)}.
   *
   * @param consistency which commands the question must see
   * @param question reads the state
   * @param <T> the type of the result
   * @return the question's result
   */
  default <T> CompletableFuture<T> query(
      Consistency consistency, Function<? super S, ? extends T> question) {
    return query(ReadOptions.DEFAULT.withConsistency(consistency), question);
  }

  /**
   * Waits until this node's state has a result, such as a job that is ready. The question is asked
   * at once, and after each batch of commands, so it may miss a state that lasts for a moment only.
   * Waiting uses no thread; cancel the future to end it.
   *
   * @param question as for {@link #query(ReadOptions, Function)}; returns empty to wait longer
   * @param limit the longest wait
   * @param <T> the type of the result
   * @return the result, or empty when the time is up
   */
  <T> CompletableFuture<Optional<T>> await(
      Function<? super S, Optional<T>> question, Duration limit);

  /**
   * Writes a snapshot on this node now, for example before an update that changes the meaning of
   * old commands. Snapshots are also written without this call.
   *
   * <p>The future fails as an append does, with an exception of {@link StateMachine#save}, or with
   * {@link ProducerFencedException} when another node has begun a snapshot meanwhile. Calling again
   * is safe.
   *
   * @return the snapshot's offset; it has the effects of all commands before that
   */
  CompletableFuture<Long> snapshot();

  /**
   * Makes all nodes leave out the command at which this node has stopped. Use it only when the
   * command stops every node. Each member's machine must confirm that it has stopped too. The
   * decision is stored in the log; each node then rebuilds its state and goes on. A repeated
   * request with that command's id fails with {@link CommandSkippedException}.
   *
   * <p>The future fails with {@link IllegalStateException} when this node has not stopped at that
   * command, when another node or an earlier release has applied it, or when a member has not
   * confirmed within 20 election timeouts. It may also fail as an append does; calling again is
   * safe.
   *
   * @param offset the command's offset, see {@link StateMachineStoppedException#offset}
   * @return completes when the decision is committed, and this node accepts calls again
   */
  CompletableFuture<Void> skip(long offset);

  /**
   * Skips a command although some members do not confirm; see {@link #skip(long)}. This may take
   * back answers: an overruled member discards what the command and the later ones did there. With
   * any member named, it also counts no more that an earlier release has applied the command.
   *
   * <p>An overruled member that runs and has applied the command can still refuse the skip, within
   * four election timeouts.
   *
   * @param offset the command's offset
   * @param overruled the ids of the members whose confirmation is not needed
   * @return completes when the decision is committed, and this node accepts calls again
   * @throws IllegalArgumentException when one of them is no member
   */
  default CompletableFuture<Void> skip(long offset, Set<String> overruled) {
    throw new UnsupportedOperationException("skip");
  }

  /**
   * Replaces a bad snapshot. This node loads an older snapshot, or none, and applies all commands
   * after it with its present code. It writes the result as a new snapshot, which all nodes then
   * load. No command is lost. Works on a running and on a stopped machine; calls on this node wait
   * meanwhile. Correct {@link StateMachine#save} first, and have code for all those commands.
   *
   * <p>The future fails with {@link IllegalArgumentException} when the log was trimmed beyond the
   * offset. It fails with {@link IllegalStateException} when all members are up and one runs an
   * older raftlog, or when {@code load} or {@code apply} throws; and as that of {@link #snapshot}.
   * This node then continues from the newest snapshot, and calling again is safe.
   *
   * @param offset the rebuild begins with the last snapshot at or before it, or else with the first
   *     command. One less than {@link StateStatus#snapshotOffset} selects the previous snapshot
   * @return the new snapshot's offset, when this node runs with it
   * @throws IllegalArgumentException when the offset is negative
   */
  default CompletableFuture<Long> rebuildFrom(long offset) {
    throw new UnsupportedOperationException("rebuildFrom");
  }

  /**
   * The machine's condition on this node.
   *
   * @return the present values
   */
  StateStatus status();

  /**
   * Stops the machine on this node, and fails the calls that wait. Waits up to 5 seconds for a
   * command that is being applied, and then interrupts and abandons its thread. The node and the
   * log go on, and a new machine may be started. Closing the node does this too.
   */
  @Override
  void close();
}
