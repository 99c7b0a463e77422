package io.raftlog.simulation.tables;

import io.raftlog.Answer;
import io.raftlog.Commands;
import io.raftlog.ReadOptions;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Connects one caller to its member's state machine, and loses or delays requests and responses.
 * Faults come in bursts, because a lease outlasts a single fault. Owned by the run's thread.
 */
final class FaultyCommands implements Commands {
  private final World world;
  private final TableWorkload workload;
  private final TableHost host;
  private final SeededRandom random;
  private boolean isInBurst;

  FaultyCommands(World world, TableWorkload workload, TableHost host) {
    this.world = world;
    this.workload = workload;
    this.host = host;
    this.random = world.newRandom();
  }

  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return send(0.3, () -> host.stateMachine.submit(command).thenApply(this::checked));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return send(0.2, () -> host.stateMachine.submit(requestId, command));
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    return send(
        0.01, () -> host.stateMachine.query(options, state -> state.answer(name, arguments)));
  }

  private Answer checked(Answer response) {
    world.watch(() -> workload.model.checkElectionWrite(response));
    return response;
  }

  private <T> CompletableFuture<T> send(double burstChance, Supplier<CompletableFuture<T>> call) {
    isInBurst = workload.hasFaults() && random.chance(isInBurst ? 0.5 : burstChance);
    if (!isInBurst) {
      return call.get();
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    long delayNanos = random.nextLong(workload.maxLeaseNanos * 7 / 10);
    Fault fault = random.pick(List.of(Fault.values()));
    world.counters.add("table.faults." + fault);
    switch (fault) {
      case LOST_REQUEST -> {}
      case DELAYED_REQUEST -> host.after(2 * delayNanos, () -> forward(call.get(), 0, result));
      case DELAYED_RESPONSE -> forward(call.get(), delayNanos, result);
      case LOST_RESPONSE -> {
        var unused = call.get();
      }
    }
    host.after(
        fault == Fault.LOST_RESPONSE ? delayNanos : workload.maxLeaseNanos * 11 / 10,
        () -> result.completeExceptionally(new TimeoutException("simulated " + fault)));
    return result;
  }

  private <T> void forward(CompletableFuture<T> from, long delayNanos, CompletableFuture<T> to) {
    var unused =
        from.whenComplete(
            (value, thrown) ->
                host.after(
                    delayNanos,
                    thrown == null
                        ? () -> to.complete(value)
                        : () -> to.completeExceptionally(thrown)));
  }

  private enum Fault {
    LOST_REQUEST,
    DELAYED_REQUEST,
    LOST_RESPONSE,
    DELAYED_RESPONSE
  }
}
