package io.raftlog.simulation.machines;

import io.raftlog.internal.machine.MachinePorts;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Life;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one machine's thread, background thread and callback thread. Owned by the run's thread.
 */
final class SimulatedThreads implements MachinePorts {
  private static final long MILLI = 1_000_000;
  private static final int MAX_ROUNDS_WITHOUT_PAUSE = 10_000;

  private final World world;
  private final SimulatedNode node;
  private final Life life;
  private final SeededRandom random;
  private final long latencyNanos;
  private final ArrayDeque<Coroutine> jobs = new ArrayDeque<>();
  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
  private @Nullable LongSupplier round;
  private long nextRoundNanos = Long.MAX_VALUE;
  private long stalledUntilNanos;
  private int roundsWithoutPause;

  SimulatedThreads(World world, SimulatedNode node, Life life) {
    this.world = world;
    this.node = node;
    this.life = life;
    this.random = world.newRandom();
    this.latencyNanos = random.logUniform(MILLI / 100, 5 * MILLI);
  }

  /**
   * Sets the round of the machine's thread, which returns the pause after it; null ends the thread.
   */
  void repeat(@Nullable LongSupplier work) {
    round = work;
  }

  /** Keeps the machine's thread from running, as a slow command does. */
  void stall(long nanos) {
    world.counters.add("machine.stalls");
    stalledUntilNanos = world.now() + nanos;
  }

  @Override
  public void wakeUp() {
    scheduleRound(0);
  }

  private void scheduleRound(long afterNanos) {
    long at = Math.max(stalledUntilNanos, world.now() + afterNanos) + latency();
    if (at < nextRoundNanos) {
      nextRoundNanos = at;
      later(at - world.now(), () -> runRound(at));
    }
  }

  private void runRound(long at) {
    if (at == nextRoundNanos && round != null) {
      nextRoundNanos = Long.MAX_VALUE;
      long pause = round.getAsLong();
      roundsWithoutPause = pause > 0 ? 0 : roundsWithoutPause + 1;
      Violation.unless(
          roundsWithoutPause < MAX_ROUNDS_WITHOUT_PAUSE,
          "LoopRests",
          () -> "the machine of " + life.session() + " spins");
      scheduleRound(Math.max(0, pause));
    }
  }

  private long latency() {
    return 1_000 + random.nextLong(latencyNanos);
  }

  private void later(long nanos, Runnable step) {
    world.queue.after(
        nanos,
        () -> {
          if (life.isAlive() && node.isPaused()) {
            later(20 * MILLI, step);
          } else if (life.isAlive()) {
            world.watch(step);
          }
        });
  }

  void callBackLater(Runnable task) {
    callbacks.add(task);
    later(latency(), this::runCallbacks);
  }

  private void runCallbacks() {
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
  }

  @Override
  public void awaitEnd() {
    runRound(nextRoundNanos);
    runCallbacks();
  }

  @Override
  public long nowNanos() {
    return life.nowNanos();
  }

  @Override
  public long wallMillis() {
    return node.wallMillis();
  }

  @Override
  public long nonce() {
    return random.between(1, Long.MAX_VALUE - 1);
  }

  @Override
  public void inBackground(Runnable job) {
    jobs.add(new Coroutine(job));
    if (jobs.size() == 1) {
      later(latency(), this::resume);
    }
  }

  private void resume() {
    while (!jobs.isEmpty() && jobs.element().resume()) {
      jobs.remove();
    }
  }

  @Override
  public void awaitDone(CompletableFuture<?> future) {
    if (!future.isDone() || random.chance(0.1)) {
      var unused = future.whenComplete((value, thrown) -> later(latency(), this::resume));
      jobs.element().suspend();
    }
  }

  @Override
  public void sleep(long nanos) {
    later(nanos + latency(), this::resume);
    jobs.element().suspend();
  }

  boolean hasJobs() {
    return !jobs.isEmpty();
  }

  /** Ends the real threads, because the process or the run has ended. */
  void unwind() {
    while (!jobs.isEmpty()) {
      jobs.element().unwind();
      jobs.remove();
    }
  }
}
