package io.raftlog.internal.handles;

import io.raftlog.Answer;
import io.raftlog.Commands;
import io.raftlog.ReadOptions;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.Writes;
import java.util.concurrent.CompletableFuture;

/** Makes the application's commands as {@link Writes}, on members and clients. Thread-safe. */
public record TrackedCommands(Commands commands, Writes writes) implements Commands {
  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return writes.start(WriteOrder.UNKNOWN_KEY, () -> commands.submit(command));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return writes.start(WriteOrder.UNKNOWN_KEY, () -> commands.submit(requestId, command));
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    return commands.ask(name, arguments, options);
  }
}
