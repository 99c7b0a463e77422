package io.raftlog.netty.internal.address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides at which IP addresses to dial one member. Owned by that member's event loop.
 *
 * <p>The JDK caches a name's addresses for 30 s, so the dialer needs two more ways to find a member
 * that has moved: lookups that bypass the cache, and the source address of the member's own
 * connection. A source address works before DNS is updated, but a proxy hides it.
 *
 * <p>An uncached result never replaces the cached addresses. That lookup changes the name's
 * capitalization, so a case-sensitive resolver may answer it with a default address.
 *
 * <p>The uncached lookups run in the background ({@code NameWatcher}), and not in every attempt,
 * because a silent name server would then delay reconnects. A custom resolver would miss some of
 * the host's name sources, and a shorter DNS cache would affect the whole process.
 */
public final class PeerAddresses {
  /** The latest result from the JDK's cache. It outlasts a failure of DNS. */
  private List<InetAddress> cached = List.of();

  /** The latest uncached result, or empty if the cached result has changed since. */
  private List<InetAddress> uncached = List.of();

  /**
   * The uncached result at the time when the member was last reached at a cached address that the
   * result lacked. These addresses may come from a wildcard record, so they are tried last. They
   * are not ignored, because the member may still move there.
   */
  private Set<InetAddress> disproved = Set.of();

  /** The number of attempts since the last one that began with the first candidate. */
  private int turn;

  private @Nullable InetAddress source;
  private @Nullable InetAddress reached;

  /**
   * Whether a connection's source address belongs to a proxy on this host, such as a service mesh's
   * sidecar. Dialing that address would reach this node or nobody.
   *
   * @param local this node's end of the connection
   * @param listening the address to which this node's server socket is bound
   * @param memberPort the configured port of the member that has dialed
   */
  public static boolean isLocalProxy(
      InetAddress source, InetSocketAddress local, InetAddress listening, int memberPort) {
    if (source.isLoopbackAddress() && !local.getAddress().isLoopbackAddress()) {
      return true;
    }
    // With a port of its own, the member may really run on this host.
    return memberPort == local.getPort()
        && (source.equals(local.getAddress())
            || (source.isLoopbackAddress() && listening.isAnyLocalAddress()));
  }

  /** Records a result from the JDK's cache. */
  public void onCachedLookup(List<InetAddress> found) {
    if (!Set.copyOf(found).equals(Set.copyOf(cached))) {
      cached = found;
      uncached = List.of();
    }
  }

  /** Records the result of an uncached lookup, and returns whether it has a new address. */
  public boolean onUncachedLookup(List<InetAddress> found) {
    boolean hasNewAddress = !named().containsAll(found);
    // Keep the order of an unchanged result, which a name server may shuffle.
    if (!Set.copyOf(found).equals(Set.copyOf(uncached))) {
      uncached = found;
    }
    if (hasNewAddress) {
      turn = 0;
    }
    return hasNewAddress;
  }

  /** Whether an address is in the JDK's cache, but no longer in a credible uncached result. */
  public boolean isOutdated(InetAddress address) {
    return isOnlyCached(address) && !disproved.containsAll(uncached);
  }

  private boolean isOnlyCached(InetAddress address) {
    return !uncached.isEmpty() && !uncached.contains(address) && cached.contains(address);
  }

  /** Records that the member is running, so the next attempt should not use an outdated address. */
  public void onDialedIn() {
    if (cached.stream().anyMatch(this::isOutdated)) {
      turn = 0;
    }
  }

  /** The IP address from which the member last dialed this node, or null if it is unknown. */
  public @Nullable InetAddress source() {
    return source;
  }

  public void setSource(@Nullable InetAddress source) {
    this.source = source;
  }

  /** The IP address at which the member was reached last. */
  public @Nullable InetAddress reached() {
    return reached;
  }

  public void setReached(InetAddress reached) {
    if (isOnlyCached(reached)) {
      disproved = Set.copyOf(uncached);
    } else if (disproved.contains(reached)) {
      disproved = Set.of();
    }
    this.reached = reached;
    turn = 0;
  }

  /** Returns the address for the next attempt, or null if none is known. */
  public @Nullable InetAddress next(boolean hasInboundConnection) {
    List<InetAddress> candidates = candidates(hasInboundConnection);
    return candidates.isEmpty() ? null : candidates.get(Math.floorMod(turn++, candidates.size()));
  }

  /** Whether the member's configured host resolves to an address. */
  public boolean isNamed(InetAddress address) {
    return named().contains(address);
  }

  private List<InetAddress> named() {
    Stream<List<InetAddress>> results =
        disproved.containsAll(uncached) ? Stream.of(cached, uncached) : Stream.of(uncached, cached);
    return results.flatMap(List::stream).distinct().toList();
  }

  /**
   * Returns the IP addresses to try in turn. The source address comes first if the member was last
   * reached there. Otherwise it may be only a gateway, so it comes last, and only while the
   * member's connection is open.
   */
  List<InetAddress> candidates(boolean hasInboundConnection) {
    List<InetAddress> candidates = new ArrayList<>(named());
    if (source != null && !candidates.contains(source)) {
      if (source.equals(reached)) {
        candidates.add(0, source);
      } else if (hasInboundConnection) {
        candidates.add(source);
      }
    }
    return candidates;
  }
}
