package io.raftlog.simulation.operations;

import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.simulation.cluster.Coroutine;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedProcess;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Simulates the timer of one process, and the threads that call its subscribers and handlers. */
final class ProcessDeliveries implements DeliveryThreads, TaskTimer {
  /** The share of deliveries whose handler may take time. Each needs a real thread. */
  private static final double SLOW_SHARE = 0.15;

  private final World world;
  private final Site site;
  private final SimulatedProcess process;
  private final SeededRandom random;
  private final long latencyNanos;
  private final List<Coroutine> open = new ArrayList<>();
  private @Nullable Coroutine running;

  /** Suspends the calling job until a future is done. */
  private final Consumer<CompletableFuture<?>> awaitDone;

  ProcessDeliveries(
      World world, Site site, SimulatedProcess process, Consumer<CompletableFuture<?>> awaitDone) {
    this.world = world;
    this.site = site;
    this.process = process;
    this.awaitDone = awaitDone;
    this.random = world.newRandom();
    this.latencyNanos = world.drawThreadLatency(random, Site.MILLI / 100, 10 * Site.MILLI);
  }

  @Override
  public void execute(Runnable task) {
    execute(
        () -> {
          if (site.handlersMayBlock || (!site.isHealed && random.chance(SLOW_SHARE))) {
            Coroutine delivery = new Coroutine(() -> world.watch(task));
            open.add(delivery);
            resume(delivery);
          } else {
            task.run();
          }
        },
        random.nextLong(latencyNanos));
  }

  @Override
  public TaskTimer timer() {
    return this;
  }

  @Override
  public <T> T await(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    var unused = awaitLock(future, timeoutNanos);
    // As in production, a wait checks the future even if it times out.
    return future.get(0, TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean awaitLock(CompletableFuture<?> granted, long timeoutNanos) {
    if (!granted.isDone() && timeoutNanos > 0) {
      CompletableFuture<Boolean> timeout = new CompletableFuture<>();
      execute(() -> timeout.complete(true), timeoutNanos);
      suspendUntil(CompletableFuture.anyOf(granted, timeout));
    }
    return granted.isDone();
  }

  /** Blocks the calling handler or job. A handler needs {@link Site#handlersMayBlock}. */
  private void suspendUntil(CompletableFuture<?> future) {
    Coroutine delivery = running;
    if (delivery == null) {
      awaitDone.accept(future);
      return;
    }
    var unused =
        future.whenComplete(
            (value, thrown) -> execute(() -> resume(delivery), random.nextLong(latencyNanos)));
    delivery.suspend();
  }

  @Override
  public Runnable repeat(Runnable task, long intervalNanos) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    repeat(task, intervalNanos, isCancelled);
    return () -> isCancelled.set(true);
  }

  private void repeat(Runnable task, long intervalNanos, AtomicBoolean isCancelled) {
    execute(
        () -> {
          if (!isCancelled.get()) {
            task.run();
            repeat(task, intervalNanos, isCancelled);
          }
        },
        intervalNanos);
  }

  /** Simulated handlers ignore interrupts. */
  @Override
  public Runnable interrupter() {
    return () -> {};
  }

  private void resume(Coroutine delivery) {
    running = delivery;
    if (delivery.resume()) {
      open.remove(delivery);
    }
    running = null;
  }

  /**
   * Lets time pass in a handler, if its delivery runs on a real thread and faults are still active.
   */
  void maybeSleep(long nanos) {
    if (running != null && !site.isHealed) {
      sleep(nanos);
    }
  }

  /** Blocks the calling handler, which requires {@link Site#handlersMayBlock}. */
  void sleep(long nanos) {
    Coroutine delivery = Objects.requireNonNull(running);
    execute(() -> resume(delivery), nanos);
    delivery.suspend();
  }

  @Override
  public void execute(Runnable task, long delayNanos) {
    world.queue.after(
        delayNanos,
        () -> {
          if (process.isAlive() && process.isPaused()) {
            execute(task, 20 * Site.MILLI);
          } else if (process.isAlive()) {
            world.watch(task);
          }
        });
  }

  @Override
  public boolean hasWaitingTasks() {
    return false;
  }

  @Override
  public void clearInterrupt() {
    // Do nothing, because the current thread may be the simulator's own.
  }

  @Override
  public long nowNanos() {
    return process.nowNanos();
  }

  /** Ends the real threads, because the process has ended. */
  void unwind() {
    open.forEach(Coroutine::unwind);
    open.clear();
  }
}
