package io.raftlog;

import io.raftlog.internal.support.CodecCalls;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Submits objects to a {@link TypedStateMachine}; created by {@link RaftLogNode#replicatedTyped}.
 * {@link #machine} has queries, the status and all other calls. Any thread.
 *
 * <p>Each command is encoded, and decoded again as a test, on the calling thread. Futures fail as
 * those of {@link Replicated} do, and with {@link UnreadableAnswerException}.
 *
 * @param <S> the application's state machine
 * @param <C> the type of the commands
 * @param <A> the type of the answers
 */
public final class TypedReplicated<S extends TypedStateMachine<C, A>, C, A>
    implements AutoCloseable {
  private final Replicated<S> machine;
  private final Codec<C> commands;
  private final Codec<A> answers;

  TypedReplicated(Replicated<S> machine, S empty) {
    this.machine = machine;
    this.commands = empty.commandCodec();
    this.answers = empty.answerCodec();
  }

  /**
   * Submits a command, which is applied at most once; see {@link Replicated#submit(byte[])}.
   *
   * @param command encoded before this method returns
   * @return the answer
   * @throws IllegalArgumentException when the command cannot be encoded, cannot be decoded again,
   *     or is too long. Nothing was appended
   */
  public CompletableFuture<TypedAnswer<A>> submit(C command) {
    return decoded(machine.submit(encode(command)));
  }

  /**
   * Submits a command that a client may repeat; see {@link Replicated#submit(String, byte[])}.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command a repetition must have the same encoding
   * @return the answer
   * @throws IllegalArgumentException as {@link #submit(Object)} does, and for a bad id
   */
  public CompletableFuture<TypedAnswer<A>> submit(String requestId, C command) {
    return decoded(machine.submit(requestId, encode(command)));
  }

  /**
   * Submits a command that this node repeats by itself; see {@link Replicated#submitUntilAnswered}.
   *
   * @param command encoded before this method returns
   * @return the answer
   * @throws IllegalArgumentException as {@link #submit(Object)} does
   */
  public CompletableFuture<TypedAnswer<A>> submitUntilAnswered(C command) {
    return decoded(machine.submitUntilAnswered(encode(command)));
  }

  /**
   * The same machine with all its calls. Its methods that submit bytes refuse an undecodable
   * command too, with {@link IllegalArgumentException}. So they may be given the body of an HTTP
   * request.
   *
   * @return always the same object
   */
  public Replicated<S> machine() {
    return machine;
  }

  /** Stops the machine on this node; see {@link Replicated#close}. */
  @Override
  public void close() {
    machine.close();
  }

  private byte[] encode(C command) {
    return CodecCalls.encode(
        commands,
        command,
        cause ->
            new IllegalArgumentException(
                "the command cannot be encoded, and nothing was appended: " + cause, cause));
  }

  /** Unlike a dependent stage, it fails with the cause itself. */
  private CompletableFuture<TypedAnswer<A>> decoded(CompletableFuture<Answer> submitted) {
    CompletableFuture<TypedAnswer<A>> typed = new CompletableFuture<>();
    var unused =
        submitted.whenComplete(
            (answer, thrown) -> {
              if (thrown == null) {
                complete(typed, answer);
              } else {
                typed.completeExceptionally(thrown);
              }
            });
    return typed;
  }

  private void complete(CompletableFuture<TypedAnswer<A>> typed, Answer answer) {
    try {
      A value = Objects.requireNonNull(answers.decode(answer.value()), "the codec returned null");
      typed.complete(new TypedAnswer<>(answer.offset(), value));
    } catch (Throwable e) { // an Error too, or the future would stay open
      typed.completeExceptionally(new UnreadableAnswerException(answer.offset(), e));
    }
  }
}
