package io.raftlog.table.internal;

import io.raftlog.BackpressureException;
import io.raftlog.Codec;
import io.raftlog.Commands;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.ReadOptions;
import io.raftlog.table.internal.Command.Change;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the map's commands and queries, and retries them after temporary failures. Thread-safe. */
public final class TableCalls {
  public static final ReadOptions LINEARIZABLE =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  /** How long a command is retried. This must be well below the expiry of its request id. */
  private static final Duration RETRY_TIME = Duration.ofSeconds(30);

  /** Whether a change was applied, and the key's row afterwards. */
  public record Changed(boolean isApplied, Row row) {}

  private final Supplier<Commands> commands;
  private final LongSupplier nanoTime;
  private final Executor afterBackoff;

  /**
   * Creates the calls, with a monotonic clock and an executor that runs each retry after a delay.
   */
  public TableCalls(Supplier<Commands> commands, LongSupplier nanoTime, Executor afterBackoff) {
    this.commands = commands;
    this.nanoTime = nanoTime;
    this.afterBackoff = afterBackoff;
  }

  /** Whether the table retries after a failure. It leaves an unknown log to the caller. */
  static boolean isTemporary(Failure failure) {
    return failure.retry() == Failure.Retry.LATER
        && !(failure.cause() instanceof IllegalArgumentException);
  }

  public CompletableFuture<Row> get(String key, ReadOptions options) {
    Fields.checkKey("the key", key);
    return query(TableMachine.GET, out -> Fields.writeText(key, out), options, Row::read);
  }

  public CompletableFuture<RowPage> list(String prefix, String afterKey) {
    return query(
        TableMachine.LIST,
        out -> {
          Fields.writeText(prefix, out);
          Fields.writeText(afterKey, out);
        },
        LINEARIZABLE,
        RowPage::read);
  }

  public CompletableFuture<Long> usedBytes() {
    return query(TableMachine.USED_BYTES, out -> {}, LINEARIZABLE, DataInputStream::readLong);
  }

  public CompletableFuture<Long> maxBytes() {
    return query(TableMachine.MAX_BYTES, out -> {}, LINEARIZABLE, DataInputStream::readLong);
  }

  private <T> CompletableFuture<T> query(
      String name,
      Fields.Writer arguments,
      ReadOptions options,
      Codec.Conversion<DataInputStream, T> result) {
    byte[] encoded = Fields.encode(arguments);
    Call<byte[]> call = new Call<>(log -> log.ask(name, encoded, options), options.timeout());
    CompletableFuture<T> decoded = call.start().thenApply(bytes -> Fields.decode(bytes, result));
    var unused = decoded.whenComplete((value, thrown) -> call.result.cancel(false));
    return decoded;
  }

  /** Changes a key. After a conflict, reads the key's current row. */
  public CompletableFuture<Changed> change(String requestId, Change change) {
    return submit(requestId, change)
        .thenCompose(
            outcome ->
                outcome.isAppliedOrThrow()
                    ? CompletableFuture.completedFuture(
                        new Changed(true, new Row(change.key(), outcome.version(), change.value())))
                    : get(change.key(), LINEARIZABLE).thenApply(row -> new Changed(false, row)));
  }

  /** Submits a command. All attempts use one request id, so a retry returns the first outcome. */
  public CompletableFuture<Outcome> submit(String requestId, Command command) {
    Fields.checkKey("the request id", requestId);
    byte[] encoded = command.encode();
    return new Call<>(log -> log.submit(requestId, encoded), RETRY_TIME)
        .start()
        .thenApply(answer -> Outcome.decode(answer.value()));
  }

  /**
   * One command or query, with its retries. Its attempts never overlap. Only a query's result is
   * ever cancelled, which ends its attempts.
   */
  private final class Call<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Function<Commands, CompletableFuture<T>> send;
    private final Duration retryTime;
    private final long startNanos = nanoTime.getAsLong();

    /** All attempts use this handle, so that no retry reaches a restored or recreated log. */
    private @Nullable Commands log;

    /** The failure of an earlier attempt that may have been applied, or null. */
    private @Nullable Throwable unknownOutcome;

    Call(Function<Commands, CompletableFuture<T>> send, Duration retryTime) {
      this.send = send;
      this.retryTime = retryTime;
    }

    CompletableFuture<T> start() {
      attempt();
      return result;
    }

    private void attempt() {
      if (result.isDone()) {
        return;
      }
      try {
        log = log == null ? commands.get() : log;
        CompletableFuture<T> sent = send.apply(log);
        var unusedStage = result.whenComplete((value, thrown) -> sent.cancel(false));
        var unused =
            sent.whenComplete(
                (value, thrown) -> {
                  if (thrown == null) {
                    result.complete(value);
                  } else {
                    retryOrFail(Failure.of(thrown));
                  }
                });
      } catch (RuntimeException e) {
        retryOrFail(Failure.of(e));
      }
    }

    private void retryOrFail(Failure failure) {
      if (result.isDone()) {
        return;
      }
      if (failure.effect() != Failure.Effect.NONE) {
        unknownOutcome = failure.cause();
      }
      // The caller must not be told that nothing happened if an earlier attempt may have succeeded.
      Throwable reported = Objects.requireNonNullElse(unknownOutcome, failure.cause());
      // Retrying after backpressure would queue calls without a bound.
      if (!isTemporary(failure) || reported instanceof BackpressureException) {
        result.completeExceptionally(reported);
        return;
      }
      afterBackoff.execute(
          () -> {
            if (Duration.ofNanos(nanoTime.getAsLong() - startNanos).compareTo(retryTime) < 0) {
              attempt();
            } else {
              result.completeExceptionally(reported);
            }
          });
    }
  }
}
