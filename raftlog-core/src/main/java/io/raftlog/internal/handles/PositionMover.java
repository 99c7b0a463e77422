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
 * Moves the positions of the subscriptions that were claimed on this node past internal records. No
 * subscriber gets those records, so none would commit them. Any thread.
 *
 * <p>The move is an ordinary commit of the owner, also of a closed one. Another node must not make
 * it: a commit with results that finds its position reached counts as appended.
 */
final class PositionMover {
  private static final ReadOptions ONE_RECORD = ReadOptions.DEFAULT.withMaxRecords(1);

  private static final class Owner {
    final SubscriptionHandle handle;

    /** The position that was last read, to learn whether its record is internal. */
    volatile long readOffset = -1;

    Owner(SubscriptionHandle handle) {
      this.handle = handle;
    }
  }

  private final LogBackend log;
  private final BiConsumer<Object, Runnable> later;

  /** The last owner of each subscription, until a claim or a move finds it fenced. */
  private final Map<SubscriptionId, Owner> owners = new ConcurrentHashMap<>();

  /**
   * Follows a log that has been recovered.
   *
   * @param later runs a task after a pause, once for all calls with the same key meanwhile
   */
  PositionMover(LogBackend log, BiConsumer<Object, Runnable> later) {
    this.log = log;
    this.later = later;
    log.onInternalRecords(this::moveSoon);
  }

  /** Learns of internal records at the recovered positions, so that they do not count as lag. */
  void readPositions() {
    if (!log.positions().hasMachine()) {
      return;
    }
    for (SubscriptionId id : log.positions().ids()) {
      Subscribed known = log.positions().get(id);
      if (known != null && !id.name().isInternal()) {
        var unused = read(known.position());
      }
    }
  }

  /** A read leaves the internal records that it has passed in the backend's memory. */
  private CompletableFuture<ReadResult> read(long offset) {
    return log.read(offset, ONE_RECORD, null);
  }

  void claimed(SubscriptionId id, SubscriptionHandle handle) {
    owners.values().removeIf(owner -> owner.handle.owned() == null);
    owners.compute(id, (same, old) -> handle.owned() == null ? old : new Owner(handle));
    moveSoon();
  }

  /** To be called when a position or the log's end may have come to internal records. */
  void moveSoon() {
    if (!owners.isEmpty() && log.positions().hasMachine() && log.status().isAlive()) {
      later.accept(this, () -> owners.forEach(this::move));
    }
  }

  private void move(SubscriptionId id, Owner owner) {
    Subscribed known = owner.handle.owned();
    if (known == null) {
      owners.remove(id, owner);
      return;
    }
    long position = known.position();
    long endOffset = log.endOffset();
    long next = log.afterInternal(position);
    if (next > position) {
      owner.handle.passInternal(next);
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
