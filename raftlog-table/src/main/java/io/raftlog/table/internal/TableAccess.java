package io.raftlog.table.internal;

import io.raftlog.RaftLogs;
import io.raftlog.table.Table;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Lets {@link Table} share its member or client without a public method. Thread-safe. */
public final class TableAccess {
  private static final AtomicReference<Function<Table, RaftLogs>> ACCESSOR =
      new AtomicReference<>();

  private TableAccess() {}

  /** Called when the class {@link Table} is initialized, and so before any table exists. */
  public static void register(Function<Table, RaftLogs> accessor) {
    ACCESSOR.set(accessor);
  }

  /** Returns the member or client through which an object reaches its table. */
  public static RaftLogs instanceOf(Table table) {
    return Objects.requireNonNull(ACCESSOR.get()).apply(table);
  }
}
