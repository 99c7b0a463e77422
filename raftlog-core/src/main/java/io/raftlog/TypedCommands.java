package io.raftlog;

import java.util.concurrent.CompletableFuture;

/**
 * Submits command objects to a {@link TypedStateMachine}, from a client or a member; created by
 * {@link Commands#typed}. Thread-safe and non-blocking.
 *
 * <p>Futures fail with the same exceptions as those of {@link Commands}, and with {@link
 * UnreadableAnswerException} if the command was applied but its response cannot be decoded.
 *
 * @param <C> the type of the commands
 * @param <A> the type of the responses
 */
public final class TypedCommands<C, A> {
  private final Commands commands;
  private final CommandCodecs<C, A> codecs;

  TypedCommands(Commands commands, CommandCodecs<C, A> codecs) {
    this.commands = commands;
    this.codecs = codecs;
  }

  /**
   * Submits a command that is applied at most once; see {@link Commands#submit(byte[])}.
   *
   * @param command encoded before this method returns
   * @return the state machine's response
   * @throws IllegalArgumentException if the command cannot be encoded or is too large
   */
  public CompletableFuture<TypedAnswer<A>> submit(C command) {
    return codecs.decoded(commands.submit(codecs.encode(command)));
  }

  /**
   * Submits a command with a request id, which deduplicates retries; see {@link
   * Commands#submit(String, byte[])}.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command must encode to the same bytes in every retry
   * @return the state machine's response
   * @throws IllegalArgumentException if the command cannot be encoded or is too large
   */
  public CompletableFuture<TypedAnswer<A>> submit(String requestId, C command) {
    return codecs.decoded(commands.submit(requestId, codecs.encode(command)));
  }
}
