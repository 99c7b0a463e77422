package io.raftlog.threads.tests;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.resultOf;

import io.raftlog.NodeId;
import io.raftlog.internal.replica.memory.ReadBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.GatedCalls;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.internal.support.threads.CallbackQueue;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Races within single classes, whose schedules are much shorter than those of a node. */
public final class ClassRaces {
  private record Log(String logId, long appendTimeoutNanos) implements AppendGate.Log {}

  /** Never runs a task, so that no retry can hide a lost wake-up. */
  private static final class StoppedTimer implements TaskTimer {
    @Override
    public long nowNanos() {
      return 0;
    }

    @Override
    public void execute(Runnable task, long delayNanos) {}

    @Override
    public Runnable repeat(Runnable task, long intervalNanos) {
      return () -> {};
    }
  }

  private ClassRaces() {}

  /**
   * One thread's appends reach the log once and in order, whenever the {@link AppendGate} opens.
   */
  @Schedules(300)
  public static void gateKeepsOrder() throws Exception {
    // A callback that ran inline would send a queued append before the next one could overtake it.
    Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    AppendGate gate = new AppendGate(new Log("log", 1), new StoppedTimer());
    GatedCalls calls = new GatedCalls(gate, Callbacks.onOneThread(callbacks::add));
    CompletableFuture<Void> barrier = new CompletableFuture<>();
    Queue<Integer> sent = new ConcurrentLinkedQueue<>();
    gate.holdUntil(barrier);

    Race.together(
        () -> barrier.complete(null),
        () -> {
          for (int append : List.of(1, 2, 3)) {
            var unused = calls.pass(() -> CompletableFuture.completedFuture(sent.add(append)));
          }
        });
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }

    check(List.copyOf(sent).equals(List.of(1, 2, 3)), "the log received %s", sent);
    check(calls.isClear(), "the gate stayed closed");
  }

  /** A {@link BargingLock} has one holder, even if waits time out just as the holder unlocks. */
  @Schedules(300)
  public static void bargingThreadsExcludeEachOther() throws Exception {
    BargingLock lock = new BargingLock();
    AtomicInteger holders = new AtomicInteger();
    Race.Action hold =
        () -> {
          lock.lock();
          try {
            check(holders.incrementAndGet() == 1, "the lock has two holders");
            Thread.sleep(1);
            holders.decrementAndGet();
          } finally {
            lock.unlock();
          }
        };
    Race.Action barge =
        () -> {
          NonBlockingThread.lend();
          hold.run();
        };

    Race.together(hold, barge, hold, barge);
  }

  /** A {@link ReadLease} that is released while it asks for memory resumes once, and holds none. */
  @Schedules(300)
  public static void releasedLeaseHoldsNoMemory() throws Exception {
    ReadBudget budget = new ReadBudget(1 << 20);
    ReadLease large = new ReadLease(ReadLease.Kind.SLOW);
    ReadLease small = new ReadLease(ReadLease.Kind.SLOW);
    check(budget.tryHold(large, ReadBudget.Cost.of(1 << 20)), "an empty budget rejected a read");
    AtomicInteger resumed = new AtomicInteger();

    Race.together(
        () -> {
          if (budget.tryHold(small, ReadBudget.Cost.of(1 << 16))) {
            resumed.incrementAndGet();
          } else {
            budget.await(small, 1 << 16, resumed::incrementAndGet);
          }
        },
        large::release,
        small::release);

    check(resumed.get() == 1, "the reader was resumed %s times", resumed);
    check(budget.heldBytes() == 0, "%s bytes have leaked", budget.heldBytes());
    check(budget.waiting() == 0, "a released lease is still waiting");
  }

  /**
   * A blocked callback returns while another thread takes over the {@link CallbackQueue}. The later
   * callbacks run once and in order, and the queue's threads end.
   */
  @Schedules(300)
  public static void takeoverRunsCallbacksOnce() throws Exception {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CallbackQueue queue =
        new CallbackQueue(new NodeId("a"), () -> ended.complete(null), new ThreadSet());
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    CompletableFuture<Void> unblock = new CompletableFuture<>();
    Queue<Integer> ran = new ConcurrentLinkedQueue<>();
    Runnable blocking =
        () -> {
          blocked.complete(null);
          unblock.join();
        };
    queue.executeAll(List.of(blocking, () -> ran.add(1), () -> ran.add(2)));
    resultOf("the start of the first callback", blocked);
    queue.watch(0);

    Race.together(
        () -> queue.watch(TimeUnit.MINUTES.toNanos(1)),
        () -> unblock.complete(null),
        () -> queue.execute(() -> ran.add(3)));

    queue.close();
    resultOf("the close of the queue", ended);
    check(List.copyOf(ran).equals(List.of(1, 2, 3)), "the callbacks ran as %s", ran);
  }
}
