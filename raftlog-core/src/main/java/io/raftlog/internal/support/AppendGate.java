package io.raftlog.internal.support;

import io.raftlog.internal.shared.BargingLock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Holds back an instance's appends to one log while a consumer group is being created. Otherwise a
 * record that is appended right after {@code consume} could be trimmed, or come before the group's
 * first offset. Thread-safe.
 *
 * <p>A <i>barrier</i> is a future that later calls must wait for, such as the creation of a group.
 * The calls wait in their {@link CallQueue}s. Each call has a <i>ticket</i>, so that it waits only
 * for the barriers that were added before it.
 */
public final class AppendGate {
  /** The ticket of a call that was made while the gate was open. */
  static final long OPEN = 0;

  /** The interval at which the held queues check their timeouts. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** What the gate's queues need to know about their log. */
  public interface Log {
    String logId();

    long appendTimeoutNanos();
  }

  /** Fails the calls with a ticket up to {@code lastTicket}. */
  private record Rejection(long lastTicket, Throwable cause) {}

  final Log log;
  final TaskTimer timer;
  private final ReentrantLock lock = new BargingLock();

  /** The barriers whose futures have not completed, each by the last ticket before it. */
  private final TreeSet<Long> barriers = new TreeSet<>();

  /** The tasks that wake the queues whose first call is held. */
  private final Set<Runnable> held = new LinkedHashSet<>();

  private @Nullable Runnable cancelTicks;
  private volatile long ticket = OPEN;
  private volatile boolean isOpen = true;
  private volatile @Nullable Rejection rejection;

  public AppendGate(Log log, TaskTimer timer) {
    this.log = log;
    this.timer = timer;
  }

  /** Whether no barrier holds a call that is made now. */
  public boolean isOpen() {
    return isOpen;
  }

  /** Holds all later calls until a future has completed, normally or not. */
  public void holdUntil(CompletableFuture<?> barrier) {
    if (barrier.isDone()) {
      return;
    }
    long number;
    lock.lock();
    try {
      number = nextTicket();
      barriers.add(number);
      isOpen = false;
    } finally {
      lock.unlock();
    }
    var unused = barrier.whenComplete((value, thrown) -> update(() -> barriers.remove(number)));
  }

  /** Gives later calls a higher ticket, and returns the current one. Needs the lock. */
  private long nextTicket() {
    long current = ticket;
    ticket = current + 1;
    return current;
  }

  /**
   * Fails the held calls that have a timeout. Use this when the log would reject each call with
   * {@code cause} anyway, for example because a client's token was rejected.
   */
  public void failWaiting(Throwable cause) {
    update(() -> rejection = new Rejection(nextTicket(), cause));
  }

  /** Releases all held calls. The log must already be closed, so that it fails them. */
  public void close() {
    update(barriers::clear);
  }

  /** Returns the ticket of a call that is made now. */
  long ticket() {
    return isOpen ? OPEN : ticket;
  }

  /** Whether a barrier holds a call. If so, {@code wakeUp} runs at the next change or tick. */
  boolean holds(long callTicket, Runnable wakeUp) {
    if (callTicket == OPEN) {
      return false;
    }
    lock.lock();
    try {
      if (barriers.lower(callTicket) == null) {
        return false;
      }
      held.add(wakeUp);
      if (cancelTicks == null) {
        cancelTicks = timer.repeat(() -> Callbacks.run(() -> update(() -> {})), TICK_NANOS);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the cause with which {@link #failWaiting} has failed a held call, or null. */
  @Nullable Throwable rejectionOf(long callTicket) {
    Rejection last = rejection;
    return last != null && callTicket <= last.lastTicket ? last.cause : null;
  }

  /** Applies a change, and wakes the held queues outside the lock, because they have their own. */
  private void update(Runnable change) {
    List<Runnable> queues;
    lock.lock();
    try {
      change.run();
      isOpen = barriers.isEmpty();
      queues = List.copyOf(held);
      held.clear();
      if ((isOpen || queues.isEmpty()) && cancelTicks != null) {
        cancelTicks.run();
        cancelTicks = null;
      }
    } finally {
      lock.unlock();
    }
    queues.forEach(Callbacks::run);
  }
}
