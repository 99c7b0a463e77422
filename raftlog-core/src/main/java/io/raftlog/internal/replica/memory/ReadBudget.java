package io.raftlog.internal.replica.memory;

import io.raftlog.LogRecord;
import io.raftlog.internal.shared.BargingLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that a node uses for its readers: results on their way to the caller, and
 * records that subscribers have not finished with. Thread-safe.
 *
 * <p>A record is normally a view of its entry's bytes, and so keeps the whole entry in memory.
 * Results made of such views may use half of the budget. Beyond that, readers get <i>short</i>
 * results, with only a few records. Each result is counted in one of four pools:
 *
 * <ul>
 *   <li>The common pool is for all readers.
 *   <li>When the common pool is full, the reserve serves small results and <i>prompt</i>
 *       subscribers, which handled their last records quickly. Subscribers that block or are slow
 *       with large records therefore cannot starve these readers.
 *   <li>Small results also have a pool of their own, because prompt subscribers can stall and fill
 *       the reserve with large records.
 *   <li>Callers of {@code read} fall back to a separate pool outside the budget, so that no
 *       subscriber can starve them.
 * </ul>
 *
 * <p>A pool accepts results until it is full, so its last result may exceed its limit. The common
 * pool and the reserve each leave a sixteenth of the budget as headroom for that result. When no
 * pool has capacity, subscribers wait in arrival order.
 *
 * <p>The reserve is 3/16 of the budget, and the pool for small results is another 1/16.
 *
 * <p>No reader is guaranteed a record, because many blocked consumers of large records would then
 * exhaust the heap.
 */
public final class ReadBudget {
  /** The approximate heap size of the objects of one record or one header, without its data. */
  public static final int OBJECT_BYTES = 128;

  /** A short result may use 1/64 of the free bytes, so that memory is left for other readers. */
  private static final int COPY_DIVISOR = 64;

  /** A result is small if it uses at most 1/2048 of the budget: 8 KiB of 16 MiB. */
  private static final int SMALL_RESULT_DIVISOR = 2_048;

  /**
   * A log entry that several results may refer to, with its size. A pool counts the entry only
   * once, and recognizes it by object identity.
   */
  public record Shared(Object entry, long bytes) {}

  /**
   * The memory that a result retains: entries that it may share with other results, and bytes that
   * count for this result alone.
   */
  public record Cost(List<Shared> shared, long ownBytes) {
    public static Cost of(long ownBytes) {
      return new Cost(List.of(), ownBytes);
    }

    public long bytes() {
      return ownBytes + shared.stream().mapToLong(Shared::bytes).sum();
    }
  }

  /**
   * The memory that one read (represented by its {@link ReadLease}) holds: either for a result, or
   * reserved for its next result after a wait.
   */
  record Hold(Pool pool, Cost cost) {}

  /** A lease that is waiting for memory. */
  record Waiter(ReadLease lease, long bytes, Runnable resume) {}

  /** A byte limit with a queue of waiters. The queue is empty unless the pool is full. */
  static final class Pool {
    private final long fullBytes;
    private final Map<Object, Integer> holders = new HashMap<>();
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private long heldBytes;

    private Pool(long fullBytes) {
      this.fullBytes = fullBytes;
    }

    private long freeBytes() {
      return Math.max(0, fullBytes - heldBytes);
    }

    /**
     * Whether the pool accepts a result. A full pool still accepts a result whose entries it
     * already counts.
     */
    private boolean accepts(Cost cost) {
      return freeBytes() > 0 || (!cost.shared().isEmpty() && addedBytes(cost) == cost.ownBytes());
    }

    private long addedBytes(Cost cost) {
      long bytes = cost.ownBytes();
      for (Shared shared : cost.shared()) {
        bytes += holders.containsKey(shared.entry()) ? 0 : shared.bytes();
      }
      return bytes;
    }

    private void add(Cost cost) {
      heldBytes += addedBytes(cost);
      cost.shared().forEach(shared -> holders.merge(shared.entry(), 1, Integer::sum));
    }

    private void remove(Cost cost) {
      for (Shared shared : cost.shared()) {
        holders.computeIfPresent(shared.entry(), (entry, count) -> count == 1 ? null : count - 1);
      }
      heldBytes -= addedBytes(cost);
    }
  }

  private final long capacityBytes;
  private final ReentrantLock lock = new BargingLock();
  private final Pool common;
  private final Pool reserve;
  private final Pool small;
  private final Pool ofCallers;

  public ReadBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
    this.common = new Pool(Math.max(1, capacityBytes / 16 * 11));
    this.reserve = new Pool(capacityBytes / 16 * 2);
    this.small = new Pool(capacityBytes / 16 - capacityBytes / SMALL_RESULT_DIVISOR);
    this.ofCallers = new Pool(capacityBytes);
  }

  /** Estimates the heap size of records and their headers, without their data. */
  public static long objectBytes(List<LogRecord> records) {
    long objects = records.size();
    for (LogRecord record : records) {
      objects += record.headers().size();
    }
    return objects * OBJECT_BYTES;
  }

  /**
   * Tries to reserve memory for a full-size result until the lease is released. Succeeds only if
   * the common pool then uses at most half of the budget. For a subscriber that is not known to be
   * prompt, the result must also be no larger than a short result.
   */
  public boolean tryHoldEntries(ReadLease lease, Cost cost) {
    return updateAndResume(
        () -> {
          long bytes = common.addedBytes(cost);
          boolean fits =
              common.heldBytes + bytes <= capacityBytes / 2
                  && (lease.kind() != ReadLease.Kind.SLOW
                      || bytes <= common.freeBytes() / COPY_DIVISOR);
          return hold(lease, fits ? common : null, cost);
        });
  }

  /** Returns an upper bound for the size of a result that the budget would accept now. */
  public long maxResultBytes(ReadLease lease) {
    lock.lock();
    try {
      return Math.max(capacityBytes / 2 - common.heldBytes, copyBytes(lease));
    } finally {
      lock.unlock();
    }
  }

  /**
   * The maximum bytes of a short result. The result always includes its first record, even if that
   * record is larger.
   */
  public long copyBytes(ReadLease lease) {
    lock.lock();
    try {
      long inReserve = lease.kind() == ReadLease.Kind.PROMPT ? reserve.freeBytes() : 0;
      long anySize = Math.max(common.freeBytes(), inReserve) / COPY_DIVISOR;
      long smallSize =
          Math.min(capacityBytes / SMALL_RESULT_DIVISOR, small.freeBytes() / COPY_DIVISOR);
      return lease.hold != null ? 0 : Math.max(anySize, smallSize);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Tries to reserve memory for a short result until the lease is released. Succeeds if a pool has
   * capacity, or if memory was reserved for the lease after a wait.
   */
  public boolean tryHold(ReadLease lease, Cost cost) {
    return updateAndResume(
        () -> {
          Hold setAside = lease.hold;
          List<Pool> pools = poolsFor(lease, cost.bytes());
          if (setAside != null && pools.contains(setAside.pool())) {
            return hold(lease, setAside.pool(), cost);
          }
          // The result may be larger than expected, and so may not qualify for the pool in which
          // memory was reserved. Release that reservation, and choose a pool again.
          giveBack(lease);
          return hold(
              lease,
              pools.stream().filter(pool -> pool.accepts(cost)).findFirst().orElse(null),
              cost);
        });
  }

  /** Returns the pools that may hold a result, in order of preference. */
  private List<Pool> poolsFor(ReadLease lease, long bytes) {
    boolean isSmall = bytes <= capacityBytes / SMALL_RESULT_DIVISOR;
    return switch (lease.kind()) {
      case CALLER -> List.of(common, ofCallers);
      case PROMPT -> isSmall ? List.of(common, small, reserve) : List.of(common, reserve);
      case SLOW -> isSmall ? List.of(common, small, reserve) : List.of(common);
    };
  }

  private boolean hold(ReadLease lease, @Nullable Pool pool, Cost cost) {
    if (!lease.joins(this)) {
      // The lease is already released, so its reader will discard the result. Nothing needs to be
      // reserved.
      return true;
    }
    if (pool != null) {
      Hold hold = new Hold(pool, cost);
      giveBack(lease);
      pool.add(cost);
      lease.hold = hold;
    }
    return pool != null;
  }

  /**
   * Queues a subscriber until there is memory for one record.
   *
   * @param resume runs when the bytes are reserved or the lease is released; must not block
   */
  public void await(ReadLease lease, long bytes, Runnable resume) {
    Waiter waiter = new Waiter(lease, bytes, resume);
    boolean isQueued =
        updateAndResume(
            () -> {
              if (!lease.joins(this)) {
                return false;
              }
              lease.waiter = waiter;
              poolsFor(lease, bytes).forEach(pool -> pool.waiters.add(waiter));
              return true;
            });
    if (isQueued) {
      lease.onWait.accept(this);
    } else {
      resume.run();
    }
  }

  void release(ReadLease lease) {
    List<Runnable> ended = new ArrayList<>(0);
    var unused =
        updateAndResume(
            () -> {
              giveBack(lease);
              Waiter waiter = lease.waiter;
              return waiter != null && ended.add(dequeue(waiter));
            });
    ended.forEach(Runnable::run);
  }

  private static void giveBack(ReadLease lease) {
    Hold hold = lease.hold;
    if (hold != null) {
      lease.hold = null;
      hold.pool().remove(hold.cost());
    }
  }

  /**
   * Makes a change under the lock, and then resumes the waiters for which memory has become free.
   */
  private boolean updateAndResume(BooleanSupplier change) {
    List<Runnable> resumed = new ArrayList<>(0);
    lock.lock();
    try {
      boolean result = change.getAsBoolean();
      reserveForWaiters(common, resumed);
      reserveForWaiters(small, resumed);
      reserveForWaiters(reserve, resumed);
      return result;
    } finally {
      lock.unlock();
      resumed.forEach(Runnable::run);
    }
  }

  private void reserveForWaiters(Pool pool, List<Runnable> resumed) {
    while (pool.freeBytes() > 0 && !pool.waiters.isEmpty()) {
      Waiter first = pool.waiters.iterator().next();
      resumed.add(dequeue(first));
      var unused = hold(first.lease(), pool, Cost.of(first.bytes()));
    }
  }

  private Runnable dequeue(Waiter waiter) {
    poolsFor(waiter.lease(), waiter.bytes()).forEach(pool -> pool.waiters.remove(waiter));
    waiter.lease().waiter = null;
    return waiter.resume();
  }

  public long capacityBytes() {
    return capacityBytes;
  }

  public long heldBytes() {
    lock.lock();
    try {
      return common.heldBytes + reserve.heldBytes + small.heldBytes + ofCallers.heldBytes;
    } finally {
      lock.unlock();
    }
  }

  /** The number of subscribers that are waiting for memory. */
  public int waiting() {
    lock.lock();
    try {
      return common.waiters.size();
    } finally {
      lock.unlock();
    }
  }
}
