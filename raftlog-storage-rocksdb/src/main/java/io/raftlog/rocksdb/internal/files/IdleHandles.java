package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps files or iterators open between reads, because opening one costs more than reading a small
 * entry. A handle is used by one thread at a time. Thread-safe.
 *
 * <p>Handles are closed under the lock. When {@link #clear} returns, no other thread is therefore
 * still closing an idle iterator, and the caller may close the iterator's database.
 *
 * <p>The reclaimer closes idle files and iterators on each pass, normally once a second. Until
 * then, reads may not notice that someone else has deleted a file.
 *
 * <p>Each write to RocksDB invalidates the idle iterators. A failed read, and the deletion of a
 * file, invalidate the idle files.
 *
 * <p>A storage keeps up to 8 iterators and 32 files of the write-ahead log open.
 */
public final class IdleHandles<T extends AutoCloseable> {
  /** Opens a handle. */
  public interface Opener<T, E extends Exception> {
    T open() throws E;
  }

  /** Deletes what a key's handles refer to. */
  public interface Deletion {
    void run() throws IOException;
  }

  /** A handle for a key, opened after {@code generation} calls of {@link #clear}. */
  public record Lease<T>(long key, long generation, T handle) {}

  private final int maxIdle;
  private final ReentrantLock lock = new ReentrantLock();

  /** The least recently used handle comes first. */
  private final List<Lease<T>> idle = new ArrayList<>();

  private final List<Long> keysInDeletion = new ArrayList<>();
  private long generation;
  private boolean isClosed;

  public IdleHandles(int maxIdle) {
    this.maxIdle = maxIdle;
  }

  /**
   * Returns an idle handle for a key, or opens one. The caller must {@link #giveBack} the lease.
   */
  public <E extends Exception> Lease<T> take(long key, Opener<T, E> opener) throws E {
    long generationBeforeOpening;
    lock.lock();
    try {
      for (int i = idle.size() - 1; i >= 0; i--) {
        if (idle.get(i).key() == key) {
          return idle.remove(i);
        }
      }
      generationBeforeOpening = generation;
    } finally {
      lock.unlock();
    }
    return new Lease<>(key, generationBeforeOpening, opener.open());
  }

  /** Keeps a handle for the next read, or closes it if it may be outdated. */
  public void giveBack(Lease<T> lease) {
    lock.lock();
    try {
      if (isClosed || lease.generation() != generation || keysInDeletion.contains(lease.key())) {
        discard(lease);
        return;
      }
      idle.add(lease);
      if (idle.size() > maxIdle) {
        discard(idle.remove(0));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Closes the idle handles now, and the leased handles when they are given back. */
  public void clear() {
    underLockThenClear(() -> {});
  }

  /**
   * Closes the idle handles, and then runs a deletion. No handle for the key that was opened before
   * the deletion ended becomes idle again.
   */
  public void delete(long key, Deletion deletion) throws IOException {
    underLockThenClear(() -> keysInDeletion.add(key));
    try {
      deletion.run();
    } finally {
      underLockThenClear(() -> keysInDeletion.remove(Long.valueOf(key)));
    }
  }

  /** Like {@link #clear}, and keeps no handle from now on. */
  public void close() {
    underLockThenClear(() -> isClosed = true);
  }

  private void underLockThenClear(Runnable change) {
    lock.lock();
    try {
      change.run();
      generation++;
      while (!idle.isEmpty()) {
        discard(idle.remove(idle.size() - 1));
      }
    } finally {
      lock.unlock();
    }
  }

  private void discard(Lease<T> lease) {
    try {
      lease.handle().close();
    } catch (Exception e) {
      // A failure to close loses no data, because the handle was only used for reading.
    }
  }
}
