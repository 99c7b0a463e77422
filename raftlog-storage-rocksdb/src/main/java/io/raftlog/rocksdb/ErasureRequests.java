package io.raftlog.rocksdb;

import io.raftlog.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Passes erasure requests from any thread to the {@link Eraser}, and its progress back.
 * Thread-safe.
 *
 * <p>A running pass may have missed entries that were removed after it began. All requests that
 * arrive during a pass therefore share the next pass, so at most two passes are outstanding.
 */
final class ErasureRequests {
  private final ReentrantLock lock = new ReentrantLock();
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private final List<CompletableFuture<Void>> running = new ArrayList<>();
  private @Nullable StorageException closure;
  private volatile long remainingBytes;

  /** Adds a request, and returns the future for its result. */
  CompletableFuture<Void> add() {
    lock.lock();
    try {
      if (closure != null) {
        return CompletableFuture.failedFuture(closure);
      }
      CompletableFuture<Void> request = new CompletableFuture<>();
      waiting.removeIf(CompletableFuture::isDone); // cancelled or timed out by the caller
      waiting.add(request);
      return request;
    } finally {
      lock.unlock();
    }
  }

  /** Assigns the waiting requests to a new pass. Returns false if no request needs a pass. */
  boolean tryStart() {
    lock.lock();
    try {
      running.addAll(waiting);
      waiting.clear();
      return !running.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  void setRemainingBytes(long bytes) {
    remainingBytes = bytes;
  }

  /** The bytes that the current pass still has to process; empty if there is no request. */
  OptionalLong remainingBytes() {
    lock.lock();
    try {
      boolean isIdle = running.isEmpty() && waiting.isEmpty();
      return isIdle ? OptionalLong.empty() : OptionalLong.of(remainingBytes);
    } finally {
      lock.unlock();
    }
  }

  /** Completes the requests of the current pass, exceptionally unless {@code failure} is null. */
  void finish(@Nullable StorageException failure) {
    List<CompletableFuture<Void>> finished;
    lock.lock();
    try {
      finished = List.copyOf(running);
      running.clear();
      remainingBytes = 0;
    } finally {
      lock.unlock();
    }
    for (CompletableFuture<Void> request : finished) {
      if (failure == null) {
        request.complete(null);
      } else {
        request.completeExceptionally(failure);
      }
    }
  }

  /** Fails all current and future requests. */
  void close(StorageException failure) {
    lock.lock();
    try {
      closure = failure;
      tryStart();
    } finally {
      lock.unlock();
    }
    finish(failure);
  }
}
