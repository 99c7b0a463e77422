package io.raftlog.internal.handles;

import io.raftlog.Answer;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.raftlog.internal.shared.writes.Writes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The application's view of a state machine, whose commands are {@link Writes}. Thread-safe. */
public record TrackedMachine<S extends StateMachine>(Replicated<S> machine, NodeLog log)
    implements Replicated<S> {
  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return log.writes.command(command, () -> machine.submit(command));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return log.writes.command(command, () -> machine.submit(requestId, command));
  }

  @Override
  public CompletableFuture<Answer> submitUntilAnswered(byte[] command) {
    return log.writes.command(command, () -> machine.submitUntilAnswered(command));
  }

  @Override
  public <T> CompletableFuture<T> query(
      ReadOptions options, Function<? super S, ? extends T> question) {
    return machine.query(options, question);
  }

  @Override
  public <T> CompletableFuture<Optional<T>> await(
      Function<? super S, Optional<T>> question, Duration limit) {
    return machine.await(question, limit);
  }

  @Override
  public CompletableFuture<Long> snapshot() {
    return machine.snapshot();
  }

  @Override
  public CompletableFuture<Void> skip(long offset) {
    return machine.skip(offset);
  }

  @Override
  public CompletableFuture<Void> skip(long offset, Set<String> overruled) {
    return machine.skip(offset, overruled);
  }

  @Override
  public CompletableFuture<Long> rebuildFrom(long offset) {
    return machine.rebuildFrom(offset);
  }

  @Override
  public StateStatus status() {
    return machine.status();
  }

  @Override
  public void close() {
    machine.close();
  }
}
