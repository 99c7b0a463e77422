package io.raftlog.netty.internal.address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Resolves a client's configured host names, and falls back to a name's last known addresses when
 * its lookup fails or is slow. Thread-safe. At most one lookup runs for each name.
 */
public final class LastKnownHosts {
  private final HostLookup lookup;
  private final Executor threads;
  private final Executor afterTimeout;
  private final Map<String, List<InetAddress>> known = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<List<InetAddress>>> lookups =
      new ConcurrentHashMap<>();

  /**
   * Creates a resolver that knows no addresses yet.
   *
   * @param threads runs the blocking lookups
   * @param afterTimeout runs a task after the delay at which a lookup counts as slow
   */
  public LastKnownHosts(HostLookup lookup, Executor threads, Executor afterTimeout) {
    this.lookup = lookup;
    this.threads = threads;
    this.afterTimeout = afterTimeout;
  }

  /** Returns the host's addresses. The future fails only if the host has never been resolved. */
  public CompletableFuture<List<InetAddress>> resolve(String host) {
    List<InetAddress> last = known.get(host);
    CompletableFuture<List<InetAddress>> fresh = currentLookup(host);
    if (last == null) {
      return fresh;
    }
    CompletableFuture<List<InetAddress>> result = fresh.exceptionally(thrown -> last);
    afterTimeout.execute(() -> result.complete(last));
    return result;
  }

  /** Returns the host's running lookup, or starts a new one. */
  private CompletableFuture<List<InetAddress>> currentLookup(String host) {
    CompletableFuture<List<InetAddress>> next = new CompletableFuture<>();
    CompletableFuture<List<InetAddress>> current =
        lookups.compute(
            host, (same, running) -> running == null || running.isDone() ? next : running);
    if (current != next) {
      return current;
    }
    // The executor takes locks, so it must not be called under the monitor that compute holds.
    try {
      return next.completeAsync(() -> lookUp(host), threads);
    } catch (RuntimeException | Error e) {
      lookups.remove(host, next);
      next.completeExceptionally(e);
      throw e;
    }
  }

  /**
   * Resolves a host, and remembers its addresses. They are sorted because a name server may shuffle
   * them, and the client needs a stable order to try each in turn.
   */
  private List<InetAddress> lookUp(String host) {
    try {
      List<InetAddress> found =
          Stream.of(lookup.addressesOf(host))
              .sorted(Comparator.comparing(InetAddress::getHostAddress))
              .toList();
      known.put(host, found);
      return found;
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    } catch (OutOfMemoryError e) {
      // Forget this lookup, so that the next call starts a new one. Its future may never complete,
      // because failing a future also needs memory.
      lookups.remove(host);
      throw e;
    }
  }
}
