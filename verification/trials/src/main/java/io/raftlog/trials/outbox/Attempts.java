package io.raftlog.trials.outbox;

import io.raftlog.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats a request for a producer until there is a leader to answer it. */
final class Attempts {
  private static final long PAUSE_MILLIS = 100;

  private Attempts() {}

  /** Repeats the request until it succeeds. Fails on an error that a retry cannot fix. */
  static <T> T untilAnswered(Supplier<CompletableFuture<T>> question) throws InterruptedException {
    while (true) {
      try {
        return question.get().get();
      } catch (ExecutionException e) {
        if (Failure.of(e).retry() != Failure.Retry.LATER) {
          throw new IllegalStateException("no answer, and no sense in asking again", e.getCause());
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }
}
