package io.raftlog.jdbc;

import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.ModuleWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Borrows each connection on a new thread, for a call that the application makes. On the caller's
 * thread, a data source may return the connection of the caller's open transaction, as Spring's
 * {@code TransactionAwareDataSourceProxy} does, and raftlog would commit that transaction. The
 * caller's thread then uses the connection, so that a callback keeps the caller's locks and
 * thread-local values. Thread-safe.
 */
final class IsolatedSource implements Connections.Source {
  private final Connections.Source source;

  IsolatedSource(Connections.Source source) {
    this.source = source;
  }

  /** Passes an interrupt on to the data source, which decides whether the wait ends. */
  @Override
  public Connection open() throws SQLException {
    CompletableFuture<Connection> opened = new CompletableFuture<>();
    Thread borrower = ModuleThreads.factory("raftlog-jdbc-borrow").newThread(() -> open(opened));
    borrower.start();
    try {
      return ModuleWaits.get(opened);
    } catch (ExecutionException e) {
      throw unwrap(e);
    } catch (InterruptedException e) {
      borrower.interrupt();
      Thread.currentThread().interrupt();
    }
    try {
      return ModuleWaits.join(opened);
    } catch (CompletionException e) {
      throw unwrap(e);
    }
  }

  private void open(CompletableFuture<Connection> opened) {
    try {
      opened.complete(source.open());
    } catch (Throwable e) {
      opened.completeExceptionally(e);
    }
  }

  /** Returns the data source's exception, or throws it if it is unchecked. */
  private static SQLException unwrap(Exception wrapper) {
    Throwable cause = wrapper.getCause();
    if (cause instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof SQLException failure ? failure : new SQLException(cause);
  }
}
