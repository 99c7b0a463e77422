package io.raftlog.internal.node;

import io.raftlog.RaftLogException;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.internal.loop.NonBlockingThread;
import io.raftlog.internal.machine.MachinePorts;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.port.Callbacks;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Gives one state machine its threads and clocks. Any thread. */
final class MachineThreads implements MachinePorts {
  private static final long CLOSE_MILLIS = 5_000;

  /** While the machine is stuck, a query ends up to two such intervals after its deadline. */
  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Thread thread;
  private final ThreadPoolExecutor background;
  private final Runnable onEnd;
  private final SecureRandom random = new SecureRandom();

  /** Set apart from the thread's permit, which any lock in a round may use up. */
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private volatile @Nullable ReplicatedMachine<?> machine;

  MachineThreads(String name, NodeTimer timer, Runnable onEnd) {
    this.thread = new NonBlockingThread(() -> run(timer), name);
    this.background = NodeThreads.snapshots(name);
    this.onEnd = onEnd;
  }

  <S extends StateMachine> Replicated<S> start(ReplicatedMachine<S> created) {
    machine = created;
    thread.start();
    return created;
  }

  private void run(NodeTimer timer) {
    ReplicatedMachine<?> running = Objects.requireNonNull(machine);
    Runnable endWatch = timer.repeat(() -> Callbacks.run(running::watch), WATCH_NANOS);
    while (!running.hasEnded()) {
      isWoken.set(false);
      long pauseNanos = running.doWork();
      // An interrupt by the application's code would end every pause at once.
      if (!Thread.interrupted() && !isWoken.get()) {
        LockSupport.parkNanos(this, pauseNanos);
      }
    }
    endWatch.run();
    background.shutdown();
    onEnd.run();
  }

  /** A machine that waits for older members must not block their rolling update. */
  boolean letsNodeBeReady() {
    ReplicatedMachine<?> running = machine;
    return running != null && (running.status().isReady() || running.waitsForMembers());
  }

  void close() {
    ReplicatedMachine<?> running = machine;
    if (running != null) {
      running.close();
    }
  }

  @Override
  public void wakeUp() {
    if (!isWoken.getAndSet(true)) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void awaitEnd() {
    if (!Thread.currentThread().equals(thread)) {
      NodeThreads.uninterruptibly(() -> thread.join(CLOSE_MILLIS));
    }
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long nonce() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public void inBackground(Runnable job) {
    background.execute(job);
  }

  @Override
  public void awaitDone(CompletableFuture<?> future) {
    future.handle((value, thrown) -> true).join();
  }

  @Override
  public void sleep(long nanos) {
    NodeThreads.uninterruptibly(() -> TimeUnit.NANOSECONDS.sleep(nanos));
  }

  void close(RaftLogException cause) {
    ReplicatedMachine<?> running = machine;
    if (running != null) {
      running.close(cause);
    }
  }
}
