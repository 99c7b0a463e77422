package io.raftlog.internal.remote.server;

import io.raftlog.ClientRights;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the application's token checks, which may be slow. Used only by the thread that serves
 * clients.
 *
 * <p>Connections that wait with the same token share one check, and a closed connection is not
 * checked. New connections are served newest first. With FIFO order under overload, the oldest
 * connection would time out during its check, and so would every connection after it. New
 * connections alternate with the periodic rechecks of open connections, so that a reconnect storm
 * cannot postpone a revocation indefinitely.
 */
final class TokenChecks {
  /** The maximum number of concurrent checks, as documented in {@link ClientAccess}. */
  static final int MAX_RUNNING = 4;

  /** Receives the token's permissions, or the failure of the check. */
  interface Listener {
    void checked(Optional<ClientRights> rights, @Nullable Throwable thrown);
  }

  private static final class Check {
    final String token;
    final Set<Listener> listeners = new LinkedHashSet<>();

    Check(String token) {
      this.token = token;
    }
  }

  private final Function<String, CompletableFuture<Optional<ClientRights>>> access;
  private final Executor thread;

  /**
   * The checks that have not started, by token. A connection never shares a check that is already
   * running, because that check may be outdated or hung.
   */
  private final Map<String, Check> waiting = new HashMap<>();

  private final ArrayDeque<Check> handshakes = new ArrayDeque<>();
  private final ArrayDeque<Check> rechecks = new ArrayDeque<>();
  private boolean prefersRecheck;
  private int running;

  TokenChecks(Function<String, CompletableFuture<Optional<ClientRights>>> access, Executor thread) {
    this.access = access;
    this.thread = thread;
  }

  /** Checks the token of a new connection. Returns a task that cancels the request. */
  Runnable check(String token, Listener listener) {
    Check check = waiting.computeIfAbsent(token, Check::new);
    handshakes.remove(check);
    handshakes.addFirst(check);
    return join(check, listener);
  }

  /** Checks the token of an open connection. Returns a task that cancels the request. */
  Runnable recheck(String token, Listener listener) {
    Check check = waiting.computeIfAbsent(token, Check::new);
    if (!rechecks.contains(check)) {
      rechecks.addLast(check);
    }
    return join(check, listener);
  }

  /** Whether a new check would have to wait. */
  boolean isBusy() {
    return running >= MAX_RUNNING;
  }

  private Runnable join(Check check, Listener listener) {
    check.listeners.add(listener);
    maybeStartNext();
    return () -> {
      check.listeners.remove(listener);
      if (check.listeners.isEmpty()) {
        dequeue(check);
      }
    };
  }

  private void dequeue(Check check) {
    if (waiting.remove(check.token, check)) {
      handshakes.remove(check);
      rechecks.remove(check);
    }
  }

  private void maybeStartNext() {
    if (running >= MAX_RUNNING || waiting.isEmpty()) {
      return;
    }
    boolean isRecheck = handshakes.isEmpty() || (prefersRecheck && !rechecks.isEmpty());
    prefersRecheck = !isRecheck;
    Check check = (isRecheck ? rechecks : handshakes).getFirst();
    dequeue(check);
    running++;
    var unused =
        access
            .apply(check.token)
            .whenCompleteAsync(
                (rights, thrown) -> {
                  running--;
                  maybeStartNext();
                  List<Listener> listeners = List.copyOf(check.listeners);
                  check.listeners.clear();
                  for (Listener listener : listeners) {
                    listener.checked(thrown == null ? rights : Optional.empty(), thrown);
                  }
                },
                thread);
  }
}
