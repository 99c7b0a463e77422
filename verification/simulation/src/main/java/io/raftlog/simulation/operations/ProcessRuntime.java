package io.raftlog.simulation.operations;

import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.node.InstanceRuntime;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedProcess;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node or a client virtual time, seeded random numbers and simulated threads. Only a
 * <i>job</i>, which runs as a coroutine, may block. Owned by the run's thread.
 */
class ProcessRuntime implements InstanceRuntime {
  private static final long STALL_NANOS = 2 * Site.SECOND;

  /** The interval at which a wait with a timeout checks its future. */
  private static final long TIMED_WAIT_POLL_NANOS = 20 * Site.MILLI;

  /** How long a closing instance waits for its callbacks. */
  private static final long CALLBACKS_END_NANOS = 5 * Site.SECOND;

  final World world;
  final Site site;
  final SeededRandom random;

  private final SimulatedProcess process;
  private final ProcessDeliveries deliveries;
  private final List<SimulatedThreads> threads = new ArrayList<>();
  private final SimulatedThreads applicationThread;
  private final SimulatedThreads callbackThread;
  private final Callbacks callbacks = new ProcessCallbacks();
  private int pendingCallbacks;

  /** The tasks that wait for the stuck callback executor; null while it works. */
  private @Nullable List<Runnable> stuckCallbacks;

  private long stuckSinceNanos;

  ProcessRuntime(World world, Site site, SimulatedProcess process) {
    this.world = world;
    this.site = site;
    this.process = process;
    this.random = world.newRandom();
    this.deliveries = new ProcessDeliveries(world, site, process, this::awaitDone);
    this.applicationThread = newThread();
    this.callbackThread = newThread();
  }

  /** Creates a thread that ends with the process. */
  final SimulatedThreads newThread() {
    SimulatedThreads thread = new SimulatedThreads(world, process, () -> false);
    threads.add(thread);
    return thread;
  }

  /** Makes a blocking call of the application, after its earlier blocking calls. */
  void call(Runnable blockingCall) {
    applicationThread.inBackground(() -> world.watch(blockingCall));
  }

  boolean isInCall() {
    return applicationThread.isBusy();
  }

  /** Stops the callback executor, and returns the action that lets it continue. */
  Runnable blockCallbacks() {
    List<Runnable> waiting = new ArrayList<>();
    stuckCallbacks = waiting;
    stuckSinceNanos = world.now();
    return () -> {
      stuckCallbacks = null;
      waiting.forEach(callbackThread::callBackLater);
    };
  }

  /** Ends the real threads, because the process has ended. */
  void unwind() {
    threads.forEach(SimulatedThreads::unwind);
    deliveries.unwind();
  }

  @Override
  public TaskTimer timer() {
    return deliveries;
  }

  @Override
  public LongSupplier wallClock() {
    return process::wallMillis;
  }

  @Override
  public RandomGenerator newRandom() {
    return random.fork();
  }

  @Override
  public long nonce() {
    long nonce;
    do {
      nonce = random.between(1, Long.MAX_VALUE - 1);
    } while (site.sessionByNonce.putIfAbsent(nonce & Site.RANDOM_BITS_OF_NONCE, process.session())
        != null);
    return nonce;
  }

  @Override
  public int maxRequestCalls() {
    return site.maxRequestCalls;
  }

  @Override
  public Callbacks callbacks() {
    return callbacks;
  }

  @Override
  public ProcessDeliveries deliveries() {
    return deliveries;
  }

  @Override
  public CompletableFuture<ReadResult> readForConsumer(
      LogPort log,
      long offset,
      ReadOptions options,
      ReadLease lease,
      @Nullable SliceFilter filter) {
    return log.read(offset, options, lease, filter);
  }

  @Override
  public void sleep(long nanos) {
    currentThread().sleep(nanos);
  }

  @Override
  public void awaitDone(CompletableFuture<?> future) {
    currentThread().awaitDone(future);
  }

  @Override
  public boolean awaitDone(CompletableFuture<?> future, long timeoutNanos) {
    long dueNanos = world.now() + timeoutNanos;
    while (!future.isDone() && world.now() < dueNanos) {
      sleep(TIMED_WAIT_POLL_NANOS);
    }
    return future.isDone();
  }

  /** Blocks the calling job while a condition holds, without a time limit. */
  void waitWhile(BooleanSupplier condition) {
    waitWhile(condition, process.nowNanos(), Long.MAX_VALUE);
  }

  @Override
  public void waitWhile(BooleanSupplier condition, long beganNanos, long limitNanos) {
    BooleanSupplier waits =
        () -> condition.getAsBoolean() && timer().nowNanos() - beganNanos < limitNanos;
    if (waits.getAsBoolean()) {
      currentThread().sleepWhile(waits, POLL_NANOS);
    }
  }

  private SimulatedThreads currentThread() {
    return threads.stream()
        .filter(thread -> thread.isBackground() || (thread.isUnwound() && thread.isBusy()))
        .findFirst()
        .orElseThrow(
            () -> new AssertionError(process.session() + " blocks a thread that must not block"));
  }

  /** Leaves the timer and the delivery threads running until the process ends. */
  @Override
  public void shutdown(Runnable lastCalls) {
    lastCalls.run();
  }

  @Override
  public void awaitCallbacks() {
    waitWhile(() -> pendingCallbacks > 0, process.nowNanos(), CALLBACKS_END_NANOS);
  }

  private final class ProcessCallbacks implements Callbacks {
    @Override
    public void executeAll(List<Runnable> tasks) {
      pendingCallbacks++;
      Runnable all =
          () -> {
            pendingCallbacks--;
            tasks.forEach(Runnable::run);
          };
      if (stuckCallbacks == null) {
        callbackThread.callBackLater(all);
      } else {
        stuckCallbacks.add(all);
      }
    }

    @Override
    public boolean isStalled() {
      return stuckCallbacks != null && world.now() - stuckSinceNanos >= STALL_NANOS;
    }
  }
}
