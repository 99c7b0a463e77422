package io.raftlog.simulation.operations;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.StaleReadException;
import io.raftlog.internal.cluster.ClusterAgent;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Coroutine;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs sequential, blocking test code in virtual time. Once the faults have ended, each wait has a
 * time limit.
 */
final class Script {
  private static final long POLL_NANOS = 20 * Site.MILLI;
  private static final long TIMEOUT_NANOS = 40 * Site.SECOND;

  final SeededRandom random;

  private final World world;
  private final Site site;
  private final String name;
  private @Nullable Coroutine steps;
  private boolean isDone;

  Script(World world, Site site, String name) {
    this.world = world;
    this.site = site;
    this.name = name;
    this.random = world.newRandom();
  }

  void start(Runnable procedure) {
    steps = new Coroutine(() -> world.watch(procedure));
    world.queue.after(0, this::resume);
  }

  /** Runs the world until a procedure has ended, then stops all servers. */
  void runToEnd(Runnable procedure) {
    try {
      start(procedure);
      while (!isDone) {
        world.queue.runUntil(world.now() + 5 * POLL_NANOS);
        world.check();
        site.servers.forEach(Server::supervise);
      }
    } finally {
      unwind();
      site.servers.forEach(Server::switchOff);
    }
  }

  private void resume() {
    isDone = Objects.requireNonNull(steps).resume();
  }

  boolean isDone() {
    return isDone;
  }

  /** Ends the real thread. */
  void unwind() {
    if (steps != null) {
      steps.unwind();
    }
  }

  /** Traces and counts a step. */
  void note(String what, Object detail) {
    world.counters.add(name + "." + what);
    world.trace(what, name, detail.toString().hashCode(), detail::toString);
  }

  void sleep(long nanos) {
    world.queue.after(nanos, this::resume);
    Objects.requireNonNull(steps).suspend();
  }

  /** Waits for a condition, and reports a violation of {@code rule} if the wait times out. */
  void await(String rule, Supplier<String> what, BooleanSupplier condition) {
    if (!condition.getAsBoolean()) {
      poll(rule, what, condition, 0);
      Objects.requireNonNull(steps).suspend();
    }
  }

  private void poll(String rule, Supplier<String> what, BooleanSupplier condition, long waited) {
    world.queue.after(
        POLL_NANOS,
        () -> {
          if (condition.getAsBoolean()) {
            resume();
          } else if (waited >= TIMEOUT_NANOS) {
            world.report(new Violation(rule, name + " waits in vain for " + what.get() + site));
          } else {
            poll(rule, what, condition, site.isHealed ? waited + POLL_NANOS : 0);
          }
        });
  }

  /** A call that was made on one process. */
  record Call(String what, NodeProcess process, CompletableFuture<?> future) {
    boolean hasEnded() {
      return future.isDone() || !process.isAlive();
    }

    boolean hasSucceeded() {
      return future.isDone() && !future.isCompletedExceptionally();
    }
  }

  /** Waits until one of the given servers is running, and starts a call on it. */
  Call begin(
      String what, Supplier<List<Server>> on, Function<ClusterAgent, CompletableFuture<?>> call) {
    Supplier<List<NodeProcess>> running =
        () ->
            on.get().stream()
                .flatMap(server -> server.process().stream())
                .filter(process -> process.agent().isPresent() && !process.isPaused())
                .toList();
    await("NodesKeepRunning", () -> "a node to " + what, () -> !running.get().isEmpty());
    NodeProcess process = random.pick(running.get());
    process.trace("call", what);
    return new Call(what, process, call.apply(process.agent().orElseThrow()));
  }

  /** Waits for the end of a call, and returns whether it has succeeded. */
  boolean end(Call call) {
    await(
        "EveryCallCompletes",
        () -> call.what() + " on " + call.process().session(),
        call::hasEnded);
    Throwable failure = Futures.failureOf(call.future());
    call.process().trace("called", call.what() + ": " + (call.hasSucceeded() ? "done" : failure));
    Violation.unless(
        failure == null
            || (failure instanceof RaftLogException && !(failure instanceof StaleReadException))
            || failure instanceof IllegalStateException,
        "FailsAsDocumented",
        () -> call.what() + " failed with " + failure);
    return call.hasSucceeded();
  }

  /**
   * Retries a call until it succeeds, as the docs advise, and returns the process on which it
   * succeeded.
   */
  NodeProcess insist(
      String what, Supplier<List<Server>> on, Function<ClusterAgent, CompletableFuture<?>> call) {
    long waitingSinceNanos = world.now();
    Call last = begin(what, on, call);
    for (int failures = 1; !end(last); failures++) {
      waitingSinceNanos = site.isHealed ? waitingSinceNanos : world.now();
      // Allow at least three attempts. On a node without a statically configured log, a single call
      // may take 30 seconds.
      if (world.now() - waitingSinceNanos >= TIMEOUT_NANOS && failures > 2) {
        throw new Violation(
            "EveryCallCanSucceed", what + " fails with " + Futures.failureOf(last.future()) + site);
      }
      sleep(random.logUniform(10 * Site.MILLI, Site.SECOND));
      last = begin(what, on, call);
    }
    return last.process();
  }

  /** Waits until a process has applied everything that is committed in a log. */
  void catchUp(NodeProcess process, String logId) {
    insist(
        "catch up with " + logId,
        site::members,
        agent -> process.log(logId).endOffset(Consistency.LINEARIZABLE));
  }

  /** Reads all records of a log that has never been trimmed. */
  List<LogRecord> readAll(NodeProcess process, String logId) {
    catchUp(process, logId);
    RaftLog log = process.log(logId);
    List<LogRecord> records = new ArrayList<>();
    while (records.size() < log.status().endOffset()) {
      insist(
          "read " + logId,
          site::members,
          agent ->
              Futures.unwrapped(
                  log.read(records.size(), 100)
                      .thenAccept(found -> records.addAll(found.records()))));
    }
    return records;
  }
}
