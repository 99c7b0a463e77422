package io.raftlog;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Sends commands and named queries to a state machine, from a member or a client; see {@link
 * RaftLogs#commands}. Thread-safe and non-blocking.
 *
 * <p>Futures fail with the same exceptions as those of {@link Replicated}, and with {@link
 * NoLeaderException} while no state machine runs on the log. After a state machine is removed, a
 * member reports {@link LogFailedException} instead, until it restarts.
 *
 * <p>A command that a {@link TypedStateMachine} cannot decode is not appended. On a member, the
 * call throws {@link IllegalArgumentException}; on a client, the future fails with it.
 */
public interface Commands {
  /**
   * Submits a command that is applied at most once; see {@link Replicated#submit(byte[])}. If a
   * client loses its connection before the response arrives, the future fails with {@link
   * AppendOutcomeUnknownException}.
   *
   * @param command the encoded command; copied
   * @return the state machine's response
   */
  CompletableFuture<Answer> submit(byte[] command);

  /**
   * Submits a command with a request id, which deduplicates retries; see {@link
   * Replicated#submit(String, byte[])}. A client that loses its connection retries on another
   * member, and the command is applied exactly once. By default, each principal {@linkplain
   * ClientRights#withScopedRequestIds has its own request ids}.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command the encoded command; copied
   * @return the state machine's response
   */
  CompletableFuture<Answer> submit(String requestId, byte[] command);

  /**
   * Runs one of the state machine's {@link NamedQueries}. The query sees every command that has
   * completed on this instance. The future fails with {@link IllegalArgumentException} if there is
   * no such query. On a client, any other exception from the query becomes an {@link
   * IllegalStateException}.
   *
   * @param name the query's name
   * @param arguments the query's arguments; copied
   * @param options the query's {@code consistency}, {@code atLeast}, {@code maxStaleness} and
   *     {@code timeout}
   * @return the query's result; fails with {@link IllegalArgumentException} if the name and the
   *     arguments together exceed the log's {@code maxBatchBytes}
   */
  CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options);

  /**
   * Returns a view that submits objects instead of bytes. A client needs only the codecs, not the
   * state machine's class.
   *
   * @param commandCodec encodes commands in the format that the state machine reads
   * @param answerCodec decodes the state machine's responses
   * @param <C> the type of the commands
   * @param <A> the type of the responses
   * @return a typed view of this object
   */
  default <C, A> TypedCommands<C, A> typed(Codec<C> commandCodec, Codec<A> answerCodec) {
    Objects.requireNonNull(commandCodec, "commandCodec must not be null");
    Objects.requireNonNull(answerCodec, "answerCodec must not be null");
    return new TypedCommands<>(this, new CommandCodecs<>(commandCodec, answerCodec));
  }
}
