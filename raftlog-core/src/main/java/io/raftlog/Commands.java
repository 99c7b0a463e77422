package io.raftlog;

import java.util.concurrent.CompletableFuture;

/**
 * The calls of a state machine that work on a member and on a client; see {@link
 * RaftLogs#commands}. Any thread may call, and no method blocks. The futures fail as those of
 * {@link Replicated} do, and with {@link NoLeaderException} while no machine runs on the log. A
 * member whose machine was removed says so with a {@link LogFailedException}, until it is
 * restarted.
 */
public interface Commands {
  /**
   * Submits a command, which is applied at most once; see {@link Replicated#submit(byte[])}. If a
   * client loses its member before the answer, the future fails with {@link
   * AppendOutcomeUnknownException}.
   *
   * @param command copied
   * @return the answer
   */
  CompletableFuture<Answer> submit(byte[] command);

  /**
   * Submits a command that may be repeated; see {@link Replicated#submit(String, byte[])}. A client
   * that loses its member repeats it on the next one, so it is applied exactly once.
   *
   * @param requestId 1 to 255 bytes of UTF-8
   * @param command copied
   * @return the answer
   */
  CompletableFuture<Answer> submit(String requestId, byte[] command);

  /**
   * Asks one of the machine's {@link NamedQueries}. It sees every command that was answered on this
   * instance. The future fails with {@link IllegalArgumentException} if the machine has no such
   * query. On a client, any other exception of the query becomes an {@link IllegalStateException}.
   *
   * @param name the query's name
   * @param arguments copied
   * @param options as for {@link Replicated#query(ReadOptions, java.util.function.Function)}
   * @return the query's result
   */
  CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options);
}
