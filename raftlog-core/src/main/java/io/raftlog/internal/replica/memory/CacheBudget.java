package io.raftlog.internal.replica.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides the cache memory among the logs of a node. The oldest entry across all caches is evicted
 * first, so a busy log can use the memory that quiet logs do not need. Any thread.
 *
 * <p>It counts all bytes that were ever added. An entry is stale when {@code capacityBytes} or more
 * were added after it. Each cache removes its own stale entries.
 */
public final class CacheBudget {
  private volatile long capacityBytes;
  private volatile long maxHeldBytes;
  private final AtomicLong addedBytes = new AtomicLong();

  /** Bytes of all entries in the caches, including stale ones that a cache still has to keep. */
  private final AtomicLong heldBytes = new AtomicLong();

  private final List<Runnable> removals = new CopyOnWriteArrayList<>();

  /**
   * Shares memory among a node's caches.
   *
   * @param capacityBytes bytes of the newest entries, which are not stale
   * @param maxHeldBytes the total size of all cached entries at which the caches count as overfull
   */
  public CacheBudget(long capacityBytes, long maxHeldBytes) {
    this.capacityBytes = capacityBytes;
    this.maxHeldBytes = maxHeldBytes;
  }

  /**
   * Counts an added entry. Returns its age for {@link #isStale}; later entries have higher ages.
   */
  public long add(int bytes) {
    heldBytes.addAndGet(bytes);
    return addedBytes.addAndGet(bytes);
  }

  /** Counts a removed entry. */
  public void remove(int bytes) {
    heldBytes.addAndGet(-bytes);
  }

  public boolean isStale(long age) {
    return addedBytes.get() - age >= capacityBytes;
  }

  public long capacityBytes() {
    return capacityBytes;
  }

  /** The age that an entry added now would have. */
  public long now() {
    return addedBytes.get();
  }

  /**
   * Registers a task that removes a cache's stale entries. {@link #relieve} runs it, on any thread.
   */
  public void onOverfull(Runnable removeStale) {
    removals.add(removeStale);
  }

  public void unregister(Runnable removeStale) {
    removals.remove(removeStale);
  }

  void resize(long capacity, long maxHeld) {
    capacityBytes = capacity;
    maxHeldBytes = maxHeld;
  }

  /** Runs the registered removal tasks if the caches are overfull. */
  public void relieve() {
    if (isOverfull()) {
      removals.forEach(Runnable::run);
    }
  }

  /** Whether the caches hold too much, counting the entries that they must keep. */
  public boolean isOverfull() {
    return heldBytes.get() >= maxHeldBytes;
  }
}
