package io.raftlog.internal.handles;

import io.raftlog.AppendResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the outcomes of all appends of one producer, for {@code flush}. The futures that the
 * callers hold cannot tell the outcomes, because a caller may complete or cancel them. Guarded by
 * the producer's lock, except for the methods of {@link Outcome}.
 */
final class AppendOutcomes {
  /** The outcome of one append. Thread-safe. */
  static final class Outcome {
    /** The future that the caller of the append receives. */
    final CompletableFuture<AppendResult> future = new CompletableFuture<>();

    /** Completes just before {@link #future}, with the append's failure or null. */
    private final CompletableFuture<@Nullable Throwable> decided = new CompletableFuture<>();

    void succeed(AppendResult result) {
      decided.complete(null);
      future.complete(result);
    }

    void fail(Throwable failure) {
      decided.complete(failure);
      future.completeExceptionally(failure);
    }

    private boolean isReported() {
      return decided.isDone() && future.isDone();
    }

    /** Completes when {@link #isReported}, with the append's failure or null. */
    private CompletableFuture<@Nullable Throwable> reported() {
      return decided.thenCompose(failure -> future.handle((result, thrown) -> failure));
    }
  }

  /** The outcomes from the oldest one that has not been reported, in the order of the calls. */
  private final ArrayDeque<Outcome> recent = new ArrayDeque<>();

  /** The first failure among the outcomes that have left {@link #recent}. */
  private @Nullable Throwable firstFailure;

  /** Why the first append after the producer's end was rejected; null if there was none. */
  private @Nullable Throwable rejection;

  void add(Outcome outcome) {
    recent.add(outcome);
  }

  /** Records an append that was rejected because the producer has ended. */
  void addRejection(Throwable cause) {
    rejection = rejection == null ? cause : rejection;
  }

  /** Frees the oldest outcomes that have been reported. */
  void removeReported() {
    while (!recent.isEmpty() && recent.element().isReported()) {
      Throwable failure = recent.remove().decided.join();
      firstFailure = firstFailure == null ? failure : firstFailure;
    }
  }

  /**
   * Returns a future that completes after the futures of all appends so far. If any of these
   * appends has failed, the future fails with the failure of the earliest.
   */
  CompletableFuture<Void> all() {
    removeReported();
    Throwable before = firstFailure;
    Throwable after = rejection;
    List<CompletableFuture<@Nullable Throwable>> reports =
        recent.stream().map(Outcome::reported).toList();
    CompletableFuture<Void> all = new CompletableFuture<>();
    var unused =
        CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
            .thenRun(() -> complete(all, before == null ? firstOf(reports, after) : before));
    return all;
  }

  private static @Nullable Throwable firstOf(
      List<CompletableFuture<@Nullable Throwable>> reports, @Nullable Throwable otherwise) {
    for (CompletableFuture<@Nullable Throwable> report : reports) {
      Throwable failure = report.join();
      if (failure != null) {
        return failure;
      }
    }
    return otherwise;
  }

  private static void complete(CompletableFuture<Void> future, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(null);
    } else {
      future.completeExceptionally(failure);
    }
  }
}
