package io.raftlog.rocksdb;

import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.rocksdb.internal.index.Batch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A task that makes the writer roll over to a new write-ahead log file. Its caller waits for it.
 */
record FileEnd(CompletableFuture<Void> done) implements Task {
  /** Queues the task, and waits until it is done. */
  static void await(Consumer<Task> writer) {
    FileEnd end = new FileEnd(new CompletableFuture<>());
    writer.accept(end);
    ModuleWaits.join(end.done());
  }

  @Override
  public Object owner() {
    return this;
  }

  @Override
  public long bytes() {
    return 0;
  }

  @Override
  public boolean readsBeforeItWrites() {
    return false;
  }

  @Override
  public boolean needsOwnFile() {
    return true;
  }

  @Override
  public void addTo(Batch batch) {}

  @Override
  public void durable() {
    done.complete(null);
  }

  @Override
  public void failed(Throwable cause) {
    done.completeExceptionally(cause);
  }
}
