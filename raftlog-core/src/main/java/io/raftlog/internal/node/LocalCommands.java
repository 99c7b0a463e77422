package io.raftlog.internal.node;

import io.raftlog.Answer;
import io.raftlog.ClientRights;
import io.raftlog.Commands;
import io.raftlog.NamedQueries;
import io.raftlog.NoLeaderException;
import io.raftlog.ReadOptions;
import io.raftlog.StateMachine;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.remote.server.Host;
import io.raftlog.internal.shared.InputSizes;
import io.raftlog.internal.shared.QuotaStatus;
import io.raftlog.internal.support.Futures;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards commands and queries to whichever state machine is currently running on one of this
 * node's logs. Any thread may call it.
 */
record LocalCommands(LocalLog log, LagTolerance lag) implements Commands, Host.Machine {
  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return call(machine -> machine.submit(command));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return call(machine -> machine.submit(requestId, command));
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    return ask(name, arguments, options, Supplier::get);
  }

  @Override
  public CompletableFuture<Answer> submitForClient(
      ClientRights client, String requestId, byte[] command) {
    return call(machine -> machine.submitForClient(client, requestId, command));
  }

  @Override
  public CompletableFuture<byte[]> ask(
      String name, byte[] arguments, ReadOptions options, Function<Supplier<byte[]>, byte[]> gate) {
    Objects.requireNonNull(name, "name must not be null");
    Throwable tooLarge = log.backend.sizes().rejectionOfQuery(name, arguments);
    if (tooLarge != null) {
      return CompletableFuture.failedFuture(tooLarge);
    }
    byte[] own = arguments.clone();
    return call(
        machine -> machine.query(options, state -> gate.apply(() -> answer(state, name, own))));
  }

  @Override
  public boolean isStalled() {
    if (log.machine().isEmpty()) {
      return log.replica.positions().logMarks().hasMachine();
    }
    return !log.isMachineReady() && !(log.isMachineAdvancing() && lag.toleratesLag());
  }

  @Override
  public boolean awaitsCodec() {
    return log.awaitsCodec();
  }

  @Override
  public void onAppendRejected() {
    log.onAppendRejected();
  }

  @Override
  public List<QuotaStatus> requestQuotas(String principal) {
    return log.machine()
        .flatMap(MachineThreads::machine)
        .map(machine -> machine.requestQuotas(principal))
        .orElse(List.of());
  }

  private static byte[] answer(StateMachine state, String name, byte[] arguments) {
    if (state instanceof NamedQueries queries) {
      return Objects.requireNonNull(queries.answer(name, arguments), "the query has returned null");
    }
    throw new IllegalArgumentException(
        "there is no query \"%s\": the state machine does not implement NamedQueries"
            .formatted(InputSizes.abbreviate(name)));
  }

  private <T> CompletableFuture<T> call(Function<ReplicatedMachine<?>, CompletableFuture<T>> call) {
    Optional<ReplicatedMachine<?>> machine = log.machine().flatMap(MachineThreads::machine);
    if (machine.isPresent()) {
      return call.apply(machine.get());
    }
    if (log.isMachineRemoved()) {
      return CompletableFuture.failedFuture(MachineLog.removed(log.api.id()));
    }
    Throwable over = Futures.failureOf(log.backend.readEnd(ReadOptions.DEFAULT));
    return CompletableFuture.failedFuture(
        over != null
            ? over
            : new NoLeaderException(
                "log %s: node %s runs no state machine on this log, so the call had no effect; start the state machine, or use another member"
                    .formatted(log.api.id(), log.replica.config().core().self())));
  }
}
