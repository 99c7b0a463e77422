package io.raftlog.internal.handles;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.resultOf;

import io.raftlog.BackpressureException;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Races between the callers that wait in {@link CapacityWaiters} and the calls that complete. */
public final class CapacityWaitersRaces {
  private CapacityWaitersRaces() {}

  /** Freed capacity wakes the waiting callers before their periodic retry, which takes 50 ms. */
  @Schedules(3000)
  public static void freedCapacityWakesCallers() throws Exception {
    CapacityWaiters waiters = new CapacityWaiters();
    CapacityWaiters siblings = waiters.newSiblingQueue("orders");
    Semaphore capacity = new Semaphore(0);
    long beganNanos = System.nanoTime();

    Race.together(
        () -> append(waiters, capacity),
        () -> append(waiters, capacity),
        () -> append(siblings, capacity),
        () -> {
          for (int i = 0; i < 3; i++) {
            capacity.release();
            waiters.freed();
          }
        });

    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    check(millis < 40, "a wake-up was lost: the calls took %s ms", millis);
  }

  private static void append(CapacityWaiters waiters, Semaphore capacity) throws Exception {
    resultOf(
        "the append",
        waiters.await(
            () ->
                capacity.tryAcquire()
                    ? CompletableFuture.completedFuture("appended")
                    : CompletableFuture.failedFuture(new BackpressureException("full"))));
  }
}
