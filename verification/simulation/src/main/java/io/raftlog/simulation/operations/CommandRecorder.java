package io.raftlog.simulation.operations;

import io.raftlog.Answer;
import io.raftlog.ClientRights;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.internal.remote.server.Host;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.cluster.SeededRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Replaces a state machine. It appends each command, so the log shows how often it was run. */
record CommandRecorder(RaftLog log, SeededRandom random) implements Host.Machine {
  @Override
  public boolean isStalled() {
    return false;
  }

  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return append(random.uuid().toString(), command);
  }

  @Override
  public CompletableFuture<Answer> submitForClient(
      ClientRights client, String requestId, byte[] command) {
    return append(requestId, command);
  }

  private CompletableFuture<Answer> append(String producerId, byte[] command) {
    return Futures.unwrapped(
        log.append(producerId, 0, ClientHistory.message(command))
            .thenApply(result -> new Answer(result.offset(), command)));
  }

  @Override
  public CompletableFuture<byte[]> ask(
      String name, byte[] arguments, ReadOptions options, Function<Supplier<byte[]>, byte[]> gate) {
    return CompletableFuture.failedFuture(new IllegalArgumentException("no query " + name));
  }
}
