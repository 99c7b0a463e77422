package io.raftlog.simulation.tables;

import io.raftlog.AccessRefusedException;
import io.raftlog.CommandSkippedException;
import io.raftlog.Commands;
import io.raftlog.Failure;
import io.raftlog.RaftLogException;
import io.raftlog.UnreadableAnswerException;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.table.internal.Command;
import io.raftlog.table.internal.TableCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Makes overlapping calls of the map on one member, and checks their results. Owned by the run's
 * thread.
 */
final class MapClient {
  private static final long BACKOFF_NANOS = 100_000_000;
  private static final long MEAN_INTERVAL_NANOS = 200_000_000;
  private static final List<String> KEYS = List.of("a/1", "a/2", "a/3", "b/1", "b/2");

  private final World world;
  private final TableWorkload workload;
  private final TableModel model;
  private final TableHost host;
  private final SeededRandom random;
  private final TableCalls calls;

  MapClient(World world, TableWorkload workload, TableHost host) {
    this.world = world;
    this.workload = workload;
    this.model = workload.model;
    this.host = host;
    random = world.newRandom();
    Commands commands = new FaultyCommands(world, workload, host);
    calls =
        new TableCalls(
            () -> commands, host.process::nowNanos, retry -> host.after(BACKOFF_NANOS, retry));
  }

  void scheduleCall() {
    host.after(
        random.exponential(MEAN_INTERVAL_NANOS),
        () -> {
          if (workload.hasFaults()) {
            call(random.pick(KEYS));
            scheduleCall();
          }
        });
  }

  private void call(String key) {
    long since = model.catchUp();
    long version = random.pick(List.of(Command.ANY_VERSION, 0L, model.versionOf(key)));
    switch (random.nextInt(5)) {
      case 0 ->
          track(
              "get",
              calls.get(key, TableCalls.LINEARIZABLE),
              row -> model.checkRead(since, key::equals, List.of(row)));
      case 1 -> list(random.pick(List.of("", "a/", "b/")), random.chance(0.5) ? "" : key, () -> {});
      case 2 -> change(Command.remove(key, version));
      default -> change(Command.put(key, version, new byte[] {(byte) random.nextInt(256)}));
    }
  }

  void list(String prefix, String afterKey, Runnable onSuccess) {
    long since = model.catchUp();
    track(
        "list",
        calls.list(prefix, afterKey),
        page -> {
          model.checkRead(
              since, key -> key.startsWith(prefix) && key.compareTo(afterKey) > 0, page.rows());
          onSuccess.run();
        });
  }

  private void change(Command.Change change) {
    long since = model.catchUp();
    String requestId = random.uuid().toString();
    track(
        "change",
        calls.change(requestId, change),
        changed -> {
          world.counters.add(
              changed.isApplied() ? "table.changes.applied" : "table.changes.conflicts");
          model.checkChange(requestId, changed);
          model.checkRead(since, change.key()::equals, List.of(changed.row()));
        });
  }

  private <T> void track(String kind, CompletableFuture<T> call, Consumer<T> check) {
    var unused =
        call.whenComplete(
            (result, thrown) -> {
              String outcome =
                  thrown == null ? "done" : Failure.of(thrown).cause().getClass().getSimpleName();
              world.counters.add("table." + kind + "." + outcome);
              world.trace(kind, host.process.session(), thrown == null ? 1 : 0, () -> outcome);
              world.watch(
                  thrown == null
                      ? () -> check.accept(result)
                      : () -> checkFailure(Failure.of(thrown)));
            });
  }

  private static void checkFailure(Failure failure) {
    Violation.unless(
        failure.retry() != Failure.Retry.NEVER
            || (failure.cause() instanceof RaftLogException cause
                && !(cause instanceof AccessRefusedException
                    || cause instanceof CommandSkippedException
                    || cause instanceof UnreadableAnswerException)),
        "FailsAsDocumented",
        failure::toString);
  }
}
