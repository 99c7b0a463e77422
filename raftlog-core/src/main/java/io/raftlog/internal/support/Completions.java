package io.raftlog.internal.support;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the outcomes of users' futures during one iteration of the event loop, and hands them to
 * the callback executor together, so that no user code runs on the loop. Owned by the loop thread.
 */
public final class Completions {
  private final Callbacks callbacks;
  private List<Runnable> collected = new ArrayList<>();

  public Completions(Callbacks callbacks) {
    this.callbacks = callbacks;
  }

  public <T> void complete(CompletableFuture<T> future, T value) {
    add(() -> future.complete(value));
  }

  public void fail(CompletableFuture<?> future, RuntimeException cause) {
    add(() -> future.completeExceptionally(cause));
  }

  /** Adds a task that completes a future. It does not run before {@link #flush}. */
  public void add(Runnable outcome) {
    collected.add(outcome);
  }

  public void flush() {
    if (collected.isEmpty()) {
      return;
    }
    List<Runnable> next = new ArrayList<>();
    callbacks.executeAll(collected);
    collected = next;
  }
}
