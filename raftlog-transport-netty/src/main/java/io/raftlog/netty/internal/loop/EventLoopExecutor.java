package io.raftlog.netty.internal.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs a node's tasks on an event loop without starving its I/O. While tasks keep arriving, Netty
 * may not poll its connections for up to a second, but it does poll them before it runs a scheduled
 * task. So after tasks have run for a while, the next task is submitted as a scheduled task. Any
 * thread may submit tasks; the rest is owned by the event loop.
 */
public final class EventLoopExecutor implements Executor {
  /**
   * How long tasks may run before the loop must poll its connections: 0.2 ms, enough for several
   * tasks of a node that is not busy.
   */
  private static final long TIME_SLICE_NANOS = 200_000;

  private final EventLoop loop;
  private long usedNanos;

  public EventLoopExecutor(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> runOrYield(task));
  }

  // The scheduled task's future can be ignored: it could only report an exception, and a node's
  // tasks do not throw.
  @SuppressWarnings("FutureReturnValueIgnored")
  private void runOrYield(Runnable task) {
    if (usedNanos < TIME_SLICE_NANOS) {
      run(task);
    } else {
      usedNanos = 0;
      loop.schedule(() -> run(task), 0, TimeUnit.NANOSECONDS);
    }
  }

  private void run(Runnable task) {
    long begin = System.nanoTime();
    task.run();
    boolean isFirst = usedNanos == 0;
    usedNanos += System.nanoTime() - begin;
    // Reset the accumulated time at the end of this event loop iteration, because the loop then
    // polls its connections anyway.
    if (isFirst && loop instanceof SingleThreadEventLoop single && !loop.isShuttingDown()) {
      single.executeAfterEventLoopIteration(() -> usedNanos = 0);
    }
  }
}
