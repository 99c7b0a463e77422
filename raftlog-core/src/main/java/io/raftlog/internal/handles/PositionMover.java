package io.raftlog.internal.handles;

import io.raftlog.BackpressureException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Advances the committed offsets of the subscriptions claimed on this node past internal records,
 * such as a state machine's snapshots. Subscribers never receive those records, so they would never
 * commit them. Thread-safe.
 *
 * <p>The offset is advanced by an ordinary commit through the handle that owns the subscription,
 * even if that handle is closed. Another node must not make this commit. If the owner then sent a
 * commit with result records for the same offset, the leader would treat it as a duplicate and drop
 * the results.
 */
final class PositionMover {
  private static final ReadOptions ONE_RECORD = ReadOptions.DEFAULT.withMaxRecords(1);

  private static final class Owner {
    final SubscriptionHandle handle;

    /** The offset that was last read to find out whether its record is internal. */
    volatile long readOffset = -1;

    Owner(SubscriptionHandle handle) {
      this.handle = handle;
    }
  }

  private final LogBackend log;
  private final BiConsumer<Object, Runnable> debouncer;

  /**
   * The handle that last claimed each subscription on this node. An entry is removed when its
   * handle turns out to be fenced.
   */
  private final Map<SubscriptionId, Owner> owners = new ConcurrentHashMap<>();

  /**
   * Creates the mover for a log that has been recovered.
   *
   * @param debouncer runs a task after a delay, merging all calls with the same key in the meantime
   */
  PositionMover(LogBackend log, BiConsumer<Object, Runnable> debouncer) {
    this.log = log;
    this.debouncer = debouncer;
    log.onInternalRecords(this::moveSoon);
  }

  /**
   * Reads one record at each subscription's committed offset after a restart. The reads discover
   * any internal records at those offsets, which then no longer count as lag.
   */
  void readPositions() {
    if (!log.positions().logMarks().hasMachine()) {
      return;
    }
    for (SubscriptionId id : log.positions().ids()) {
      Subscribed known = log.positions().get(id);
      if (known != null && !id.name().isInternal()) {
        var unused = read(known.position());
      }
    }
  }

  /**
   * Reads one record, which makes the backend remember the internal records that the read skips.
   */
  private CompletableFuture<ReadResult> read(long offset) {
    return log.read(offset, ONE_RECORD, null);
  }

  void claimed(SubscriptionId id, SubscriptionHandle handle) {
    owners.values().removeIf(owner -> owner.handle.stateIfOwner() == null);
    owners.compute(id, (same, old) -> handle.stateIfOwner() == null ? old : new Owner(handle));
    moveSoon();
  }

  /**
   * Schedules a check for subscriptions that can advance past internal records. Called when a
   * committed offset or the log's end may have reached such records.
   */
  void moveSoon() {
    if (!owners.isEmpty() && log.positions().logMarks().hasMachine() && log.status().isAlive()) {
      debouncer.accept(this, () -> owners.forEach(this::move));
    }
  }

  private void move(SubscriptionId id, Owner owner) {
    Subscribed known = owner.handle.stateIfOwner();
    if (known == null) {
      owners.remove(id, owner);
      return;
    }
    long position = known.position();
    long endOffset = log.endOffset();
    long next = log.afterInternal(position);
    if (next > position) {
      owner.handle.skipInternalRecords(next);
    } else if (position < endOffset && position != owner.readOffset) {
      owner.readOffset = position;
      var unused =
          read(position)
              .whenComplete(
                  (found, thrown) -> {
                    if (thrown instanceof BackpressureException) {
                      owner.readOffset = -1;
                    }
                    moveSoon();
                  });
    }
  }
}
