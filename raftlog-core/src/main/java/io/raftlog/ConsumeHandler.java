package io.raftlog;

import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.support.Futures;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Processes the records of a consumer group. It runs on one of raftlog's threads, and may block.
 *
 * @param <T> a record, or a list of records
 */
@FunctionalInterface
public interface ConsumeHandler<T> {
  /**
   * Processes a record or a batch. The offset is committed afterwards, so the effect must be
   * durable when this method returns. Wrap an asynchronous call in {@link #awaiting}.
   *
   * <p>raftlog's own appends, requests, commands and changes of a table need no wait. If this
   * thread starts one, or a callback on such a call's future does, the offset is committed only
   * when it is stored. If it fails, the input is redelivered, unless this handler has recovered: it
   * has caught the failure from {@code join} or {@code get}, or replaced the failure with {@code
   * exceptionally} or {@code handle}.
   *
   * @param input the record or batch, which may have been delivered before, here or on another
   *     instance
   * @throws Exception if processing failed; the input is redelivered after a backoff
   */
  void handle(T input) throws Exception;

  /**
   * Returns the delivery attempt of the record that the calling handler is processing, or of its
   * batch's first record. It works in transactional consumers and in Spring's group listeners too.
   * The attempt is 1 unless the record has failed before, on this or another instance. Only the
   * failures that count towards {@link ConsumeOptions#withAttempts} raise it, so attempt 1 does not
   * prove that the record is new.
   *
   * @return the attempt, from 1
   * @throws IllegalStateException if the current thread is not running a consumer group's handler
   */
  static int attempt() {
    HandlerScope scope = HandlerScope.current();
    if (scope == null) {
      throw new IllegalStateException(
          "this thread is not running a consumer group's handler; read the attempt in the handler, and pass it to other threads");
    }
    return scope.attempt();
  }

  /**
   * Adapts an asynchronous call, so that an offset is committed only after the call has succeeded.
   * A plain lambda that returns a future compiles too, but its future is ignored, so failed records
   * would be committed. Only raftlog's own appends {@linkplain #handle need no adapter}.
   *
   * <pre>{@code
   * log.consume("mails", ConsumeHandler.awaiting(record -> mailer.sendAsync(record.text())));
   * }</pre>
   *
   * <p>The handler blocks until the stage completes, and throws the stage's failure unwrapped, so
   * {@link RetryLaterException} and {@link ConsumeOptions#withRetryIf} work as usual. An interrupt,
   * as after a handler timeout, ends the wait but does not cancel the call, which may then overlap
   * with its retry.
   *
   * @param <T> a record, or a list of records
   * @param call starts the processing, and returns a stage that completes when the effect is
   *     durable
   * @return a handler that waits for each call
   */
  static <T> ConsumeHandler<T> awaiting(Function<? super T, ? extends CompletionStage<?>> call) {
    Objects.requireNonNull(call, "call must not be null");
    return input -> {
      CompletionStage<?> stage =
          Objects.requireNonNull(
              call.apply(input),
              "the asynchronous handler must return a CompletionStage, but returned null");
      // A stage need not support toCompletableFuture.
      CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
      stage.whenComplete((result, thrown) -> outcome.complete(Optional.ofNullable(thrown)));
      Throwable failure = ModuleWaits.get(outcome).map(Futures::cause).orElse(null);
      if (failure instanceof Error error) {
        throw error;
      }
      if (failure != null) {
        throw failure instanceof Exception exception ? exception : new ExecutionException(failure);
      }
    };
  }
}
