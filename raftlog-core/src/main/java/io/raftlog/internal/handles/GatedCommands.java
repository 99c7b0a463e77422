package io.raftlog.internal.handles;

import io.raftlog.Answer;
import io.raftlog.Commands;
import io.raftlog.ReadOptions;
import io.raftlog.internal.format.entry.RequestIds;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.GatedCalls;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's state machine commands through the log's {@link AppendGate}, which holds back
 * new records while a consumer group is being created. Commands must pass the gate because they
 * become records, just as appends do.
 */
public record GatedCommands(Commands machine, LogBackend log, GatedCalls gate) implements Commands {
  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return pass(null, command, machine::submit);
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    Objects.requireNonNull(requestId, "request id must not be null");
    return pass(requestId, command, bytes -> machine.submit(requestId, bytes));
  }

  private CompletableFuture<Answer> pass(
      @Nullable String requestId,
      byte[] command,
      Function<byte[], CompletableFuture<Answer>> submit) {
    try {
      if (requestId != null) {
        RequestIds.check(requestId);
      }
      if (gate.isClear()) {
        return submit.apply(command);
      }
      byte[] copy = command.clone();
      return gate.hold(() -> submit.apply(copy), log::reportFailedAppend);
    } catch (RuntimeException e) {
      log.reportFailedAppend(e);
      throw e;
    }
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    Throwable tooLarge = log.sizes().rejectionOfQuery(name, arguments);
    return tooLarge == null
        ? machine.ask(name, arguments, options)
        : CompletableFuture.failedFuture(tooLarge);
  }
}
