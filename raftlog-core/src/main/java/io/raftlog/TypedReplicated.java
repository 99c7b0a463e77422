package io.raftlog;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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
  private final Replicated<S> unchecked;
  private final Replicated<S> checked;
  private final Codec<C> commands;
  private final Codec<A> answers;

  @SuppressWarnings("unchecked") // a proxy has no type arguments
  TypedReplicated(Replicated<S> machine, S empty) {
    this.unchecked = machine;
    this.commands = empty.commandCodec();
    this.answers = empty.answerCodec();
    // A proxy, so that no method that Replicated gains can be forgotten here.
    this.checked =
        (Replicated<S>)
            Proxy.newProxyInstance(
                Replicated.class.getClassLoader(),
                new Class<?>[] {Replicated.class},
                this::forward);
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
    return decoded(unchecked.submit(encode(command)));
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
    return decoded(unchecked.submit(requestId, encode(command)));
  }

  /**
   * Submits a command that this node repeats by itself; see {@link Replicated#submitUntilAnswered}.
   *
   * @param command encoded before this method returns
   * @return the answer
   * @throws IllegalArgumentException as {@link #submit(Object)} does
   */
  public CompletableFuture<TypedAnswer<A>> submitUntilAnswered(C command) {
    return decoded(unchecked.submitUntilAnswered(encode(command)));
  }

  /**
   * The same machine with all its calls. Its methods that submit bytes refuse an undecodable
   * command too, with {@link IllegalArgumentException}. So they may be given the body of an HTTP
   * request.
   *
   * @return always the same object
   */
  public Replicated<S> machine() {
    return checked;
  }

  /** Stops the machine on this node; see {@link Replicated#close}. */
  @Override
  public void close() {
    unchecked.close();
  }

  private byte[] encode(C command) {
    return decodable(CodecCalls.encode(commands, command, cause -> refusal("encoded", cause)));
  }

  private byte[] decodable(byte[] command) {
    CodecCalls.decode(commands, command.clone(), cause -> refusal("decoded", cause));
    return command;
  }

  private static RuntimeException refusal(String step, Throwable cause) {
    return new IllegalArgumentException(
        "the command cannot be " + step + ", and nothing was appended: " + cause, cause);
  }

  /** Every byte array among the arguments of {@link Replicated} is a command. */
  private @Nullable Object forward(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    for (int i = 0; arguments != null && i < arguments.length; i++) {
      if (arguments[i] instanceof byte[] command) {
        arguments[i] = decodable(command.clone());
      } else if (arguments[i] instanceof Replicated<?> other && other == checked) {
        arguments[i] = unchecked; // for equals
      }
    }
    try {
      return method.invoke(unchecked, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() == null ? e : e.getCause();
    }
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
