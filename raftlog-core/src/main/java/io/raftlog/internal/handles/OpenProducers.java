package io.raftlog.internal.handles;

import io.raftlog.Producer;
import io.raftlog.internal.format.entry.ClientNonces;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.support.TaskTimer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the producers that are open on this node from expiring or being evicted. It checks them
 * four times per expiry period or week, whichever is shorter, and each time the number of new
 * producers reaches an eighth of the producer table. A producer that was idle between two checks
 * renews its registration. Thread-safe.
 *
 * <p>Appends wait for a renewal to complete. A renewal is an ordinary registration, so all raftlog
 * versions compute the same producer table.
 */
final class OpenProducers {
  private static final int CHECKS_PER_EXPIRY = 4;

  private final LogBackend log;
  private final TaskTimer timer;
  private final ReentrantLock lock = new BargingLock();

  /**
   * The open producers. The references are weak, so that a producer which the application drops
   * without closing it is no longer renewed, and can be evicted.
   */
  private final Set<ProducerHandle> handles = Collections.newSetFromMap(new WeakHashMap<>());

  /** Cancels the periodic checks; null before the first producer is added. */
  private @Nullable Runnable endChecks;

  OpenProducers(LogBackend log, TaskTimer timer) {
    this.log = log;
    this.timer = timer;
  }

  /** Keeps a producer alive until it ends, and returns it. */
  Producer add(ProducerHandle handle) {
    lock.lock();
    try {
      handles.add(handle);
      if (endChecks == null) {
        long periodNanos = Math.min(log.producerExpiryNanos(), LogSettings.LONG_IDLE_NANOS);
        long intervalNanos = Math.max(1, periodNanos / CHECKS_PER_EXPIRY);
        if (log.isRemote()) {
          intervalNanos = Math.min(intervalNanos, ClientNonces.CHECK_NANOS);
        }
        endChecks = timer.repeat(this::check, intervalNanos);
        log.onProducerTurnover(this::check);
      }
    } finally {
      lock.unlock();
    }
    return handle;
  }

  private void check() {
    try {
      log.withRegistrations(this::renew);
    } catch (OutOfMemoryError e) {
      // Swallow the error, because a periodic timer task must not throw. The next check still comes
      // before the producers expire.
    }
  }

  /**
   * Renews the idle producers whose registration is still valid. Renewing an expired or evicted
   * producer would recreate it as a new one.
   */
  private void renew(BiPredicate<ProducerId, Long> isValid) {
    List<ProducerHandle> valid;
    lock.lock();
    try {
      valid = handles.stream().filter(handle -> handle.isValid(isValid)).toList();
    } finally {
      lock.unlock();
    }
    if (!valid.isEmpty()) {
      timer.execute(() -> valid.forEach(ProducerHandle::renewIfIdle), 0);
    }
  }

  /** See {@link NodeLog#releaseProducers}. */
  void release() {
    all().forEach(handle -> handle.release(true));
  }

  List<ProducerHandle> all() {
    List<ProducerHandle> all;
    lock.lock();
    try {
      all = new ArrayList<>(handles);
    } finally {
      lock.unlock();
    }
    // Sort the producers so that simulation runs are reproducible.
    all.sort(Comparator.comparing(ProducerHandle::id));
    return all;
  }

  /** Ends the checks permanently. */
  void close() {
    lock.lock();
    try {
      if (endChecks != null) {
        endChecks.run();
      }
      endChecks = () -> {};
    } finally {
      lock.unlock();
    }
  }
}
