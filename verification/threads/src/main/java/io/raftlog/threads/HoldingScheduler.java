package io.raftlog.threads;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.pastalab.fray.core.ThreadContext;
import org.pastalab.fray.core.concurrency.operations.LockLockOperation;
import org.pastalab.fray.core.concurrency.operations.ThreadResumeOperation;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.Randomness;
import org.pastalab.fray.core.scheduler.Scheduler;

/**
 * Chooses the thread for each step of one schedule. A step is an operation on a lock, an atomic, a
 * volatile field or a thread. Fray calls this class from one thread at a time.
 *
 * <p>The scheduler switches threads at random. At random steps it also <i>holds</i> a thread until
 * no other thread can run. Many races need a whole close, which takes thousands of steps, between
 * two steps of a call, and random switches alone rarely produce that order. Half of the schedules
 * hold only {@linkplain Race.Caller callers}, so that a close can run to its end.
 */
final class HoldingScheduler extends Scheduler {
  /** Ends a hold even if other threads can still run, because they may be spinning. */
  private static final int MAX_HELD_STEPS = 10_000;

  private final SplittableRandom random;

  /**
   * The source of Fray's own choices, such as identity hash codes. Linking a class uses it too, so
   * each step seeds it again.
   */
  private final Random frayRandom;

  /** The mean number of steps between two thread switches. */
  private final int switchInterval;

  /** The mean number of a thread's own steps between two holds. */
  private final int holdInterval;

  private final boolean holdsOnlyCallers;

  /** The step at which each hold ends, by the index of the thread. */
  private final Map<Integer, Long> heldUntil = new HashMap<>();

  /** The indexes of the threads whose last step tried to acquire a lock. */
  private final BitSet locking = new BitSet();

  private @Nullable ThreadContext current;
  private long steps;

  HoldingScheduler(long seed) {
    this(new SplittableRandom(seed), new Random(seed));
  }

  private HoldingScheduler(SplittableRandom random, Random frayRandom) {
    super(new ControlledRandom(new ArrayList<>(), new ArrayList<>(), frayRandom));
    this.random = random;
    this.frayRandom = frayRandom;
    this.switchInterval = 2 << random.nextInt(6);
    this.holdInterval = 4 << random.nextInt(5);
    this.holdsOnlyCallers = random.nextBoolean();
  }

  @Override
  public ThreadContext scheduleNextOperation(
      List<ThreadContext> runnable, Collection<ThreadContext> all) {
    ThreadContext next = timedOutOnLock(runnable);
    if (next == null) {
      next = choose(runnable);
    }
    if (!(next.getPendingOperation() instanceof ThreadResumeOperation)) {
      locking.set(next.getIndex(), next.getPendingOperation() instanceof LockLockOperation);
    }
    return next;
  }

  /**
   * Returns a thread whose timed {@code tryLock} has just timed out, or null. That thread must run
   * before the lock's holder. Fray ends the wait with a real {@code tryLock}, and does not notice
   * if that call acquires the lock. The next thread that needs the lock would hang the JVM.
   */
  private @Nullable ThreadContext timedOutOnLock(List<ThreadContext> runnable) {
    for (ThreadContext thread : runnable) {
      if (locking.get(thread.getIndex())
          && thread.getPendingOperation() instanceof ThreadResumeOperation resume
          && !resume.getNoTimeout()) {
        return thread;
      }
    }
    return null;
  }

  private ThreadContext choose(List<ThreadContext> runnable) {
    if (runnable.size() == 1) {
      // Fray also offers a single thread while it loads or links a class. These steps must not use
      // random numbers, or a schedule would depend on what the JVM has run before.
      return runnable.get(0);
    }
    steps++;
    frayRandom.setSeed(random.nextLong());
    ThreadContext next = current;
    if (next == null
        || !runnable.contains(next)
        || isHeld(next)
        || random.nextInt(switchInterval) == 0) {
      List<ThreadContext> free = runnable.stream().filter(thread -> !isHeld(thread)).toList();
      List<ThreadContext> candidates = free.isEmpty() ? runnable : free;
      next = candidates.get(random.nextInt(candidates.size()));
      heldUntil.remove(next.getIndex());
    }
    boolean mayHold = !holdsOnlyCallers || next.getThread() instanceof Race.Caller;
    if (mayHold && random.nextInt(holdInterval) == 0) {
      heldUntil.put(next.getIndex(), steps + MAX_HELD_STEPS);
    }
    current = next;
    return next;
  }

  private boolean isHeld(ThreadContext thread) {
    return steps < heldUntil.getOrDefault(thread.getIndex(), 0L);
  }

  long steps() {
    return steps;
  }

  /** Returns this scheduler, which is not used again, because each schedule gets its own. */
  @Override
  public Scheduler nextIteration(Randomness unused) {
    return this;
  }
}
