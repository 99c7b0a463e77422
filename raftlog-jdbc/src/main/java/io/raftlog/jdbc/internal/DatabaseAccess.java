package io.raftlog.jdbc.internal;

import io.raftlog.jdbc.Database;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Lets {@link Database} share its internals without a public method. Thread-safe. */
public final class DatabaseAccess {
  private static final AtomicReference<Function<Database, DatabaseInternals>> ACCESSOR =
      new AtomicReference<>();

  private DatabaseAccess() {}

  /** Called when the class {@link Database} is initialized, and so before any database exists. */
  public static void register(Function<Database, DatabaseInternals> accessor) {
    ACCESSOR.set(accessor);
  }

  static DatabaseInternals internalsOf(Database database) {
    return Objects.requireNonNull(ACCESSOR.get()).apply(database);
  }
}
