package io.raftlog.internal.replica.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs the application's storage reads. Each method may reject its task. Thread-safe. */
public interface ReadExecutor extends Executor {
  /**
   * Runs a read, but may drop it once {@code abandoned} has completed.
   *
   * @param isLookup whether the read needs only one entry that the key index has named
   */
  default void execute(Runnable read, boolean isLookup, CompletableFuture<?> abandoned) {
    execute(read);
  }
}
