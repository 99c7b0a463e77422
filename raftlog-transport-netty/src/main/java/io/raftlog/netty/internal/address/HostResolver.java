package io.raftlog.netty.internal.address;

import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.ThreadSet;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names on threads of its own. Any thread may call it.
 *
 * <p>Netty's default resolver calls the JDK on the event loop. A name service that takes seconds to
 * answer for one dead peer would then block the traffic with all others. There is one thread for
 * each lookup in progress, and none when addresses are IP literals.
 */
public final class HostResolver implements AutoCloseable {
  /**
   * How long an idle lookup thread is kept, in seconds. This is a little longer than the longest
   * backoff between connection attempts.
   */
  private static final long THREAD_IDLE_SECONDS = 5;

  private final HostLookup lookup;
  private final ThreadPoolExecutor threads;
  private final ThreadSet started = new ThreadSet();

  public HostResolver(HostLookup lookup, ThreadFactory threadFactory, int maxThreads) {
    this.lookup = lookup;
    threads =
        new ThreadPoolExecutor(
            0,
            Math.max(1, maxThreads),
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            started.track(threadFactory));
  }

  /** Creates daemon threads whose names begin with {@code prefix}. */
  public static ThreadFactory daemons(String prefix) {
    return ModuleThreads.factory(prefix);
  }

  /**
   * Looks up all IP addresses of a host, the preferred one first. The future fails with an
   * UnknownHostException. The method itself throws when the lookup cannot begin, because no thread
   * can be started or this resolver is closed.
   */
  public CompletableFuture<List<InetAddress>> resolve(Address address) {
    return resolveWith(lookup, address);
  }

  /** Like {@link #resolve}, but bypasses the JDK's cache. */
  public CompletableFuture<List<InetAddress>> resolveUncached(Address address) {
    return resolveWith(lookup.uncached(), address);
  }

  private CompletableFuture<List<InetAddress>> resolveWith(HostLookup chosen, Address address) {
    return CompletableFuture.supplyAsync(
        () -> lookUp(chosen, address.host()), address.isLiteral() ? Runnable::run : threads);
  }

  private static List<InetAddress> lookUp(HostLookup lookup, String host) {
    try {
      return List.of(lookup.addressesOf(host));
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    // A lookup in the operating system cannot be interrupted, so its thread may outlast this wait.
    started.awaitEnd();
  }
}
