package io.raftlog.internal.client;

import io.raftlog.Producer;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.support.threads.NodeTimer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a log from forgetting the producers that are open on this node. It checks them four times
 * in each expiry, and whenever new producers have taken an eighth of the table. A producer that was
 * idle between two checks renews its registration. Any thread.
 */
final class OpenProducers {
  private static final int CHECKS_PER_EXPIRY = 4;

  private final Replica replica;
  private final NodeTimer timer;
  private final ReentrantLock lock = new ReentrantLock();

  /** Weak, so that a handle which the application drops without closing it expires. */
  private final Set<ProducerHandle> handles = Collections.newSetFromMap(new WeakHashMap<>());

  /** Ends the checks; null before the first producer. */
  private @Nullable Runnable endChecks;

  OpenProducers(Replica replica, NodeTimer timer) {
    this.replica = replica;
    this.timer = timer;
  }

  /** Keeps a producer alive until it ends, and returns it. */
  Producer add(ProducerHandle handle) {
    lock.lock();
    try {
      handles.add(handle);
      if (endChecks == null) {
        // The expiry in force is that of the log's first leader, not that of this node's options.
        Membership membership = replica.members().committed();
        LogSettings settings =
            membership == null ? replica.config().core().settings() : membership.settings();
        long intervalNanos = Math.max(1, settings.producerExpiryNanos() / CHECKS_PER_EXPIRY);
        endChecks = timer.repeat(this::check, intervalNanos);
        replica.onProducerTurnover(this::renewThoseInForce);
      }
    } finally {
      lock.unlock();
    }
    return handle;
  }

  private void check() {
    try {
      replica.tasks().execute(this::renewThoseInForce);
    } catch (OutOfMemoryError e) {
      // The timer would never repeat a task that throws. The next check is still in time.
    }
  }

  /** Loop thread. A renewal would bring back a producer that is forgotten, as a new one. */
  private void renewThoseInForce() {
    List<ProducerHandle> inForce;
    lock.lock();
    try {
      inForce = handles.stream().filter(handle -> handle.isInForce(replica::registration)).toList();
    } finally {
      lock.unlock();
    }
    if (!inForce.isEmpty()) {
      timer.execute(() -> inForce.forEach(ProducerHandle::renewIfIdle), 0);
    }
  }

  /** Ends the checks for good. */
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
