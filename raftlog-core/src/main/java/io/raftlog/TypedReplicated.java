package io.raftlog;

import java.util.concurrent.CompletableFuture;

/**
 * Submits command objects to a {@link TypedStateMachine}; created by {@link
 * RaftLogNode#replicatedTyped}. Use {@link #machine} for queries, the status and all other
 * operations. Thread-safe.
 *
 * <p>Each command is encoded on the calling thread, and decoded again to validate it. Futures fail
 * with the same exceptions as those of {@link Replicated}, and with {@link
 * UnreadableAnswerException}.
 *
 * @param <S> the application's state machine
 * @param <C> the type of the commands
 * @param <A> the type of the responses
 */
public final class TypedReplicated<S extends TypedStateMachine<C, A>, C, A>
    implements AutoCloseable {
  private final Replicated<S> machine;
  private final CommandCodecs<C, A> codecs;

  TypedReplicated(Replicated<S> machine, S empty) {
    this.machine = machine;
    this.codecs = new CommandCodecs<>(empty.commandCodec(), empty.answerCodec());
  }

  /**
   * Submits a command, which is applied at most once; see {@link Replicated#submit(byte[])}.
   *
   * @param command encoded before this method returns
   * @return the state machine's response
   * @throws IllegalArgumentException when the command cannot be encoded, cannot be decoded again,
   *     or is too long. Nothing was appended
   */
  public CompletableFuture<TypedAnswer<A>> submit(C command) {
    return codecs.decoded(machine.submit(codecs.encode(command)));
  }

  /**
   * Submits a command with a request id, which deduplicates retries; see {@link
   * Replicated#submit(String, byte[])}.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command must encode to the same bytes in every retry
   * @return the state machine's response
   * @throws IllegalArgumentException if the id is invalid, or the command is too large or fails in
   *     the codec
   */
  public CompletableFuture<TypedAnswer<A>> submit(String requestId, C command) {
    return codecs.decoded(machine.submit(requestId, codecs.encode(command)));
  }

  /**
   * Submits a command that this node retries until its outcome is known; see {@link
   * Replicated#submitUntilAnswered}.
   *
   * @param command encoded before this method returns
   * @return the state machine's response
   * @throws IllegalArgumentException if the command is too large or fails in the codec
   */
  public CompletableFuture<TypedAnswer<A>> submitUntilAnswered(C command) {
    return codecs.decoded(machine.submitUntilAnswered(codecs.encode(command)));
  }

  /**
   * Returns the untyped interface of this state machine. Its submit methods reject undecodable
   * bytes with {@link IllegalArgumentException}, so you can pass them the body of an HTTP request.
   *
   * @return always the same object
   */
  public Replicated<S> machine() {
    return machine;
  }

  /** Stops the state machine on this node; see {@link Replicated#close}. */
  @Override
  public void close() {
    machine.close();
  }
}
