package io.raftlog.internal.handles;

import io.raftlog.Answer;
import io.raftlog.Commands;
import io.raftlog.ReadOptions;
import io.raftlog.internal.shared.writes.Writes;
import java.util.concurrent.CompletableFuture;

/** Makes the application's commands as {@link Writes}, on members and clients. Thread-safe. */
public record TrackedCommands(Commands commands, NodeLog log) implements Commands {
  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return log.writes.command(command, () -> commands.submit(command));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return log.writes.command(command, () -> commands.submit(requestId, command));
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    return commands.ask(name, arguments, options);
  }
}
