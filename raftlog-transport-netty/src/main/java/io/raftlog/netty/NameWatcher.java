package io.raftlog.netty;

import io.netty.channel.EventLoop;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.netty.internal.address.HostResolver;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly resolves the name of a disconnected member, bypassing the JDK's cache. Owned by the
 * member's event loop.
 *
 * <p>One lookup runs at a time, and no connection attempt waits for it, so a silent name server
 * delays nothing that the cache can serve.
 */
// A failed lookup needs no handling: it is repeated, and the dialer reports its own failures.
@SuppressWarnings("FutureReturnValueIgnored")
final class NameWatcher {
  private final Address address;
  private final HostResolver resolver;
  private final EventLoop loop;
  private final Backoff backoff;
  private final BooleanSupplier isNeeded;
  private final Consumer<List<InetAddress>> onResult;

  /** The running lookup, or the timer of the next lookup. Null while the name is not watched. */
  private @Nullable Future<?> pending;

  NameWatcher(
      Address address,
      HostResolver resolver,
      EventLoop loop,
      Timing timing,
      BooleanSupplier isNeeded,
      Consumer<List<InetAddress>> onResult) {
    this.address = address;
    this.resolver = resolver;
    this.loop = loop;
    this.backoff = new Backoff(timing.minBackoff(), timing.maxBackoff());
    this.isNeeded = isNeeded;
    this.onResult = onResult;
  }

  /** Watches the name until {@code isNeeded} is false. Does nothing if it is already watched. */
  void start() {
    if (pending == null) {
      restart();
    }
  }

  /** Like {@link #start}, but also ends the current backoff, because a change is likely now. */
  void restart() {
    backoff.reset();
    if (pending instanceof CompletableFuture) {
      return;
    }
    if (pending != null) {
      pending.cancel(false);
    }
    lookUp();
  }

  private void lookUp() {
    pending = null;
    if (!address.isLiteral() && isNeeded.getAsBoolean()) {
      // With thenCompose, a lookup that cannot begin fails like any other.
      pending =
          CompletableFuture.completedFuture(address)
              .thenCompose(resolver::resolveUncached)
              .whenCompleteAsync((found, error) -> onLookupEnded(found), loop);
    }
  }

  private void onLookupEnded(@Nullable List<InetAddress> found) {
    pending = loop.schedule(this::lookUp, backoff.nextNanos(), TimeUnit.NANOSECONDS);
    if (found != null) {
      onResult.accept(found);
    }
  }
}
