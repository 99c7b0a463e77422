package io.raftlog.threads;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Starts, awaits and checks the threads of a test. Fray runs one thread at a time, and all times
 * are virtual, so no limit in a test depends on the speed of the machine.
 */
public final class Race {
  /** Less than the append timeout, which would otherwise complete a call that was lost. */
  private static final int MAX_WAIT_SECONDS = 20;

  /** A part of a test that runs on one thread. */
  public interface Action {
    void run() throws Exception;
  }

  /** A thread of the application, which {@link HoldingScheduler} may hold back for a long time. */
  static final class Caller extends Thread {
    Caller(Runnable task) {
      super(task, "caller");
    }
  }

  private Race() {}

  /** Runs each caller on a thread of its own, and waits for all of them. */
  public static void together(Action... callers) throws Exception {
    awaitAll(start(List.of(callers)));
  }

  /**
   * Runs an event, such as a close, on this thread while each caller runs on a thread of its own.
   * The event starts before, during or after the calls. The scheduler often holds a caller in the
   * middle of a call until the event is over.
   */
  public static void during(Action event, List<Action> callers) throws Exception {
    List<CompletableFuture<Void>> ends = start(callers);
    delay(1 << new SplittableRandom().nextInt(12));
    event.run();
    awaitAll(ends);
  }

  private static List<CompletableFuture<Void>> start(List<Action> callers) {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (Action caller : callers) {
      CompletableFuture<Void> end = new CompletableFuture<>();
      ends.add(end);
      new Caller(() -> run(caller, end)).start();
    }
    return ends;
  }

  private static void awaitAll(List<CompletableFuture<Void>> ends) throws InterruptedException {
    for (CompletableFuture<Void> end : ends) {
      // Twice the usual limit, so that a caller that waits for a future reports that future first.
      await("a caller", end, 2 * MAX_WAIT_SECONDS);
    }
  }

  /** Runs a caller. Fray fails the test as soon as any thread ends with an exception. */
  private static void run(Action caller, CompletableFuture<Void> end) {
    try {
      caller.run();
    } catch (Exception e) {
      throw new AssertionError("a caller threw " + e, e);
    }
    end.complete(null);
  }

  /** Lets other threads overtake this thread, by taking fewer than {@code maxSteps} idle steps. */
  @SuppressWarnings("UnnecessaryAsync") // Each operation on the atomic is a step.
  public static void delay(int maxSteps) {
    AtomicInteger left = new AtomicInteger(new SplittableRandom().nextInt(maxSteps));
    while (left.get() > 0) {
      left.addAndGet(-2);
    }
  }

  /** Waits for a future that must succeed, and returns its result. */
  public static <T> T resultOf(String what, CompletableFuture<T> future)
      throws InterruptedException {
    Throwable failure = failureOf(what, future);
    if (failure != null) {
      throw new AssertionError(what + " failed with " + failure, failure);
    }
    return future.join();
  }

  /** Waits for a future that must complete, and returns its failure, or null if it succeeded. */
  public static @Nullable Throwable failureOf(String what, CompletableFuture<?> future)
      throws InterruptedException {
    await(what, future, MAX_WAIT_SECONDS);
    try {
      future.join();
      return null;
    } catch (CompletionException e) {
      return e.getCause();
    }
  }

  private static void await(String what, CompletableFuture<?> future, int seconds)
      throws InterruptedException {
    // Waits for a latch, because a timed Future.get spins under Fray.
    CountDownLatch done = new CountDownLatch(1);
    var unused = future.whenComplete((value, thrown) -> done.countDown());
    check(done.await(seconds, TimeUnit.SECONDS), "%s did not complete in %s s", what, seconds);
  }

  /** Fails the test with a formatted message unless a condition holds. */
  @SuppressWarnings("AnnotateFormatMethod") // The module does not depend on that annotation.
  public static void check(boolean holds, String otherwise, @Nullable Object... values) {
    if (!holds) {
      throw new AssertionError(String.format(otherwise, values));
    }
  }
}
