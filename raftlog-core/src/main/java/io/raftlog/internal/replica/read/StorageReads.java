package io.raftlog.internal.replica.read;

import io.raftlog.BackpressureException;
import io.raftlog.CorruptedLogException;
import io.raftlog.LogFailedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.replica.append.AppendFailures;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.port.FailedRead;
import io.raftlog.internal.replica.port.LoopTasks;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.replica.read.BudgetedResults.NoCapacityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a replica's reads from the storage on the <i>reading executor</i>, the node's pool of reader
 * threads, and decides what a failure means: the read waits for memory or for a repair, fails
 * alone, or stops the replica. Any thread may call this class.
 */
final class StorageReads {
  private final String logId;
  private final ReplicaPorts ports;
  private final LoopTasks loop;

  /**
   * Reads that the reading executor has not finished. A disk that hangs may block its threads
   * forever, so {@link #close} fails these reads.
   */
  private final Set<Read<?>> unfinished = ConcurrentHashMap.newKeySet();

  private volatile @Nullable RaftLogException closed;

  enum Purpose {
    /** The log's state machine needs the entry, so the replica stops without it. */
    STATE_MACHINE,
    /** A read of one entry that the key index has named. */
    LOOKUP,
    OTHER
  }

  /** A read from the storage, with the caller's future. */
  final class Read<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();

    /**
     * Fails this read for lack of memory. Allocated in advance, because it is needed when the heap
     * is exhausted.
     */
    private final Runnable withoutMemory = this::failWithoutMemory;

    /** Completes if {@link #future} completes before this read has an outcome. */
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

    private final Purpose purpose;

    private Read(Purpose purpose) {
      this.purpose = purpose;
    }

    /** Returns a source of entries that ends this read once its caller has left. */
    LongFunction<LogEntry> whileWanted(LongFunction<LogEntry> entries) {
      return offset -> {
        if (future.isDone()) {
          throw new AbandonedException();
        }
        return entries.apply(offset);
      };
    }

    private void failWithoutMemory() {
      future.completeExceptionally(noMemory());
    }
  }

  /** Ends a read of several entries whose caller has left. This is not a failure of the storage. */
  private static final class AbandonedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Thrown for a corrupt entry whose index is known. */
  static final class CorruptEntryException extends RuntimeException {
    private static final long serialVersionUID = 1;
    final long index;
    final RuntimeException corruption;

    CorruptEntryException(long index, RuntimeException corruption) {
      super(corruption);
      this.index = index;
      this.corruption = corruption;
    }
  }

  StorageReads(String logId, ReplicaPorts ports, LoopTasks loop) {
    this.logId = logId;
    this.ports = ports;
    this.loop = loop;
  }

  /** Returns the exception with which all reads fail after {@link #close}, or null before that. */
  @Nullable RaftLogException closed() {
    return closed;
  }

  void checkOpen() {
    RaftLogException cause = closed;
    if (cause != null) {
      throw cause;
    }
  }

  /** Rejects all reads from now on, and fails those that have no outcome yet. */
  void close(RaftLogException cause) {
    closed = cause;
    List<Runnable> outcomes = new ArrayList<>();
    unfinished.forEach(read -> outcomes.add(() -> read.future.completeExceptionally(cause)));
    if (!outcomes.isEmpty()) {
      ports.callbacks().executeAll(outcomes);
    }
  }

  <T> Read<T> newRead(Purpose purpose) {
    return new Read<>(purpose);
  }

  /**
   * Runs {@code read} on a reading thread, and runs it again after a repair or a wait for memory.
   *
   * @param what names the records in an error message
   */
  <T> CompletableFuture<T> start(String what, Read<T> waiting, Supplier<T> read) {
    var unused =
        waiting.future.whenComplete(
            (value, thrown) -> {
              // A read with an outcome is unregistered before its future completes.
              if (unfinished.remove(waiting)) {
                waiting.abandoned.complete(true);
              }
            });
    unfinished.add(waiting);
    boolean rejected = false;
    try {
      submit(waiting, what, read);
    } catch (RejectedExecutionException e) {
      rejected = true;
    }
    // Check for a concurrent close, which may have run before this read was registered.
    RaftLogException cause = closed;
    if (rejected || cause != null) {
      unfinished.remove(waiting);
      waiting.future.completeExceptionally(cause == null ? tooManyReads() : cause);
    }
    return waiting.future;
  }

  private <T> void submit(Read<T> waiting, String what, Supplier<T> read) {
    ports
        .blockingReads()
        .execute(
            () -> complete(waiting, what, read),
            waiting.purpose == Purpose.LOOKUP,
            waiting.abandoned);
  }

  private <T> void complete(Read<T> waiting, String what, Supplier<T> read) {
    CompletableFuture<T> future = waiting.future;
    if (future.isDone()) {
      return;
    }
    Runnable outcome;
    try {
      checkOpen(); // Do not access the storage after the replica has closed.
      T found = read.get();
      outcome = () -> future.complete(found);
      unfinished.remove(waiting);
    } catch (AbandonedException e) {
      return;
    } catch (OffsetTrimmedException e) {
      outcome = () -> future.completeExceptionally(e);
      unfinished.remove(waiting);
    } catch (OutOfMemoryError e) {
      // Fail only this read. It has changed no state, so the replica can continue.
      outcome = waiting.withoutMemory;
      unfinished.remove(waiting);
    } catch (NoCapacityException e) {
      if (e.lease.kind() != ReadLease.Kind.CALLER) {
        ports.memory().reads().await(e.lease, e.bytes, () -> readAgain(waiting, what, read));
        return;
      }
      outcome = waiting.withoutMemory;
      unfinished.remove(waiting);
    } catch (CorruptEntryException e) {
      loop.readFailed(
          new FailedRead(
              e.index,
              e.corruption,
              () -> readAgain(waiting, what, read),
              cause -> fail(waiting, what, cause)));
      return;
    } catch (Throwable e) {
      fail(waiting, what, e);
      return;
    }
    // User code must not run on a reading thread, which other reads need.
    ports.callbacks().execute(outcome);
  }

  private <T> void readAgain(Read<T> waiting, String what, Supplier<T> read) {
    try {
      submit(waiting, what, read);
    } catch (RejectedExecutionException e) {
      unfinished.remove(waiting);
      ports.callbacks().execute(() -> waiting.future.completeExceptionally(tooManyReads()));
    }
  }

  /**
   * Fails a read. Also stops the replica if the cause is anything other than corruption, such as a
   * disk failure, or if the state machine needs the entry.
   */
  private void fail(Read<?> waiting, String what, Throwable failure) {
    boolean stops = waiting.purpose == Purpose.STATE_MACHINE || !LogEntry.isCorruption(failure);
    RaftLogException known = closed;
    Runnable outcome;
    try {
      RaftLogException cause = known == null ? unreadable(what, failure, stops) : known;
      outcome = () -> waiting.future.completeExceptionally(cause);
      // Unregister this read before stopping the replica. Otherwise the stop would fail the read
      // with a less specific exception.
      unfinished.remove(waiting);
    } finally {
      if (known == null && stops) {
        loop.fail(failure);
      }
    }
    ports.callbacks().execute(outcome);
  }

  RaftLogException unreadable(String what, Throwable cause, boolean stops) {
    String message =
        "log %s: %s cannot be read on this node, whose replica %s; read it on another: %s"
            .formatted(logId, what, stops ? "stops" : "continues", AppendFailures.reason(cause));
    return LogEntry.isCorruption(cause)
        ? new CorruptedLogException(message, cause)
        : new LogFailedException(
            stops
                ? LogFailedException.Reason.REPLICA_STOPPED
                : LogFailedException.Reason.READ_FAILED,
            RaftLogException.Fate.NOT_APPENDED,
            message,
            cause);
  }

  private RaftLogException tooManyReads() {
    return new BackpressureException(
        "log %s: too many reads are waiting for the disk, or no thread could be started; retry when some reads have completed"
            .formatted(logId));
  }

  RaftLogException noMemory() {
    return new BackpressureException(
        "log %s: not enough heap is free for this read; retry later".formatted(logId));
  }
}
