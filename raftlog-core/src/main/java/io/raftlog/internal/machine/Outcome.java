package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.CommandSkippedException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of a command, or why it was not applied. Evaluated only on the submitter's node. */
interface Outcome {
  /** Completes the submitter's future; runs on the callback executor. */
  void complete(CompletableFuture<Answer> future);

  static Outcome answered(Answer answer) {
    return future -> future.complete(answer);
  }

  static Outcome rejected(Supplier<RuntimeException> why) {
    return future -> future.completeExceptionally(why.get());
  }

  /** The outcome of a command that was applied, or that was skipped if {@code answer} is null. */
  static Outcome of(long offset, @Nullable Answer answer) {
    return answer == null ? rejected(() -> new CommandSkippedException(offset)) : answered(answer);
  }
}
