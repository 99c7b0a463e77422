package io.raftlog.internal.shared.writes;

import io.raftlog.BackpressureException;
import io.raftlog.Failure;
import io.raftlog.RaftLog;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the application's calls to one log as {@link Write}s. Thread-safe.
 *
 * @param capacity waits as {@link RaftLog#whenRoom} does
 */
public record Writes(String logId, WriteAccount account, Capacity capacity) {
  /** Retries a call for as long as it is rejected for lack of capacity. */
  public interface Capacity {
    <T> CompletableFuture<T> await(Supplier<CompletableFuture<T>> call) throws InterruptedException;
  }

  /** A log of a node or client. */
  public interface Source {
    Writes writes();
  }

  /** Returns a log's writes. A log of another implementation gets an account of its own. */
  public static Writes of(RaftLog log) {
    return log instanceof Source source
        ? source.writes()
        : new Writes(log.id(), new WriteAccount("log " + log.id()), log::whenRoom);
  }

  /** Returns writes to the same log that count in another account. */
  public Writes in(WriteAccount other) {
    return new Writes(logId, other, capacity);
  }

  /**
   * Makes a call, and returns the future for the application. In a handler, the call first waits
   * for its order and for capacity.
   *
   * @param call makes the call. Any write that it makes through the public API is part of this
   *     write, so the call must check that write's future
   */
  public <T> CompletableFuture<T> start(WriteOrder order, Supplier<CompletableFuture<T>> call) {
    return start(order, write -> call.get());
  }

  /** Like {@link #start(WriteOrder, Supplier)}, for a call that needs its write. */
  public <T> CompletableFuture<T> start(
      WriteOrder order, Function<Write<T>, CompletableFuture<T>> call) {
    Write<T> write = new Write<>(account, logId, order);
    RuntimeException obstacle = write.accept();
    if (obstacle != null) {
      write.reject(obstacle);
      return write.future();
    }
    CompletableFuture<T> sent;
    try {
      Supplier<CompletableFuture<T>> attempt = () -> attempt(write, call);
      sent = HandlerScope.current() != null ? whenRoom(attempt) : attempt.get();
    } catch (RuntimeException | Error e) {
      write.discard();
      throw e;
    }
    Throwable rejection = CheckedFuture.failureOf(sent);
    if (rejection == null) {
      write.follow(sent);
    } else {
      var unused = sent.exceptionally(thrown -> null);
      write.reject(Failure.of(rejection).cause());
    }
    return write.future();
  }

  /**
   * Like {@link #start(WriteOrder, Supplier)}, for a call that the application withdraws by
   * completing or cancelling the future. Cancelling also counts as a check.
   *
   * @param call receives the write, and a future that completes when the application's future does
   */
  public <T> CompletableFuture<T> startWithdrawable(
      WriteOrder order, BiFunction<Write<T>, CompletableFuture<?>, CompletableFuture<T>> call) {
    CompletableFuture<Boolean> caller = new CompletableFuture<>();
    CompletableFuture<T> result = start(order, write -> call.apply(write, caller));
    CheckedFuture.observe(
        result,
        thrown -> {
          if (thrown instanceof CancellationException) {
            var unused = result.isCompletedExceptionally();
          }
          caller.complete(true);
        });
    return result;
  }

  private <T> CompletableFuture<T> attempt(
      Write<T> write, Function<Write<T>, CompletableFuture<T>> call) {
    RuntimeException closed = account.rejection();
    if (closed != null) {
      return CompletableFuture.failedFuture(closed);
    }
    return HandlerScope.outside(() -> call.apply(write));
  }

  private <T> CompletableFuture<T> whenRoom(Supplier<CompletableFuture<T>> attempt) {
    try {
      return capacity.await(attempt);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CompletableFuture.failedFuture(
          new BackpressureException(
              "log %s: interrupted while waiting for capacity; nothing was appended"
                  .formatted(logId)));
    }
  }

  /**
   * Makes a close wait for a call whose failure loses no record, and returns the future for the
   * application.
   */
  public <T extends @Nullable Object> CompletableFuture<T> awaitAtClose(CompletableFuture<T> call) {
    if (call.isDone() || account.rejection() != null) {
      return call;
    }
    Write<T> write = HandlerScope.outside(() -> new Write<>(account, logId, WriteOrder.NONE));
    write.check();
    var unused = write.accept();
    write.follow(call);
    return write.future();
  }
}
