package io.raftlog.table.shedlock;

import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.table.Table;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Changes locks as raftlog's own writes, even if a consumer's handler takes the lock. */
final class LockChanges {
  private LockChanges() {}

  /** Makes a change whose failure fails neither a handler's call nor a close. */
  static CompletableFuture<Table.Result> start(Supplier<CompletableFuture<Table.Result>> change) {
    // The callback marks the write as checked, which allOf would not do.
    return HandlerScope.outside(change).whenComplete((result, thrown) -> {});
  }
}
