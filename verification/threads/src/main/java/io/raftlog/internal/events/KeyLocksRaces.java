package io.raftlog.internal.events;

import static io.raftlog.threads.Race.check;

import io.raftlog.BackpressureException;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Races between the decisions that create, wait for and remove the locks of {@link KeyLocks}. */
public final class KeyLocksRaces {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final KeyLocks locks = new KeyLocks();
  private final Set<String> keysInUse = ConcurrentHashMap.newKeySet();

  private KeyLocksRaces() {}

  /**
   * Decisions on one key never overlap. Calls that list their keys in opposite orders do not
   * deadlock, and a call that times out keeps no lock.
   */
  @Schedules(100)
  public static void decisionsOnAKeyNeverOverlap() throws Exception {
    KeyLocksRaces test = new KeyLocksRaces();

    Race.together(
        () -> test.decide(List.of("a", "b"), TIMEOUT),
        () -> test.decide(List.of("b", "a"), TIMEOUT),
        () -> test.decide(List.of("b"), TIMEOUT),
        () -> {
          try {
            test.decide(List.of("a", "b"), Duration.ZERO);
          } catch (BackpressureException busy) {
            test.decide(List.of("b"), TIMEOUT);
          }
        });

    test.decide(List.of("a", "b"), TIMEOUT);
  }

  private void decide(List<String> keys, Duration timeout) throws InterruptedException {
    Runnable unlock =
        locks.lock("log", keys, new CallDeadline(new Clock(), timeout, "log", () -> true));
    keys.forEach(key -> check(keysInUse.add(key), "two decisions hold the key %s", key));
    Race.delay(64);
    keys.forEach(keysInUse::remove);
    unlock.run();
  }

  /** Supplies only the time, because a deadline schedules no tasks. */
  private static final class Clock implements TaskTimer {
    @Override
    public long nowNanos() {
      return System.nanoTime();
    }

    @Override
    public void execute(Runnable task, long delayNanos) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Runnable repeat(Runnable task, long intervalNanos) {
      throw new UnsupportedOperationException();
    }
  }
}
