package io.raftlog.netty.address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides at which IP addresses to dial one member. Owned by that member's event loop.
 *
 * <p>The JDK caches a name's addresses for 30 s, so the dialer needs two more ways to find a member
 * that has moved: lookups that bypass the cache, and the source address of the member's own
 * connection. A source address works before DNS is updated, but a proxy hides it.
 */
public final class PeerAddresses {
  /** The latest result from the JDK's cache. */
  private Set<InetAddress> cached = Set.of();

  /** The newest known addresses of the member's name. They outlast a failure of DNS. */
  private List<InetAddress> named = List.of();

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

  /** Records a result from the JDK's cache. Only a changed result replaces an uncached result. */
  public void onCachedLookup(List<InetAddress> found) {
    Set<InetAddress> result = Set.copyOf(found);
    if (!result.equals(cached)) {
      cached = result;
      named = found;
    }
  }

  /** Records the result of an uncached lookup, and returns whether it has a new address. */
  public boolean onUncachedLookup(List<InetAddress> found) {
    if (Set.copyOf(found).equals(Set.copyOf(named))) {
      return false; // keeps the order, which a name server may shuffle
    }
    boolean hasNewAddress = !named.containsAll(found);
    named = found;
    return hasNewAddress;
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
    this.reached = reached;
  }

  /**
   * Returns the IP addresses to try in turn. The source address comes first if the member was last
   * reached there. Otherwise it may be only a gateway, so it comes last, and only while the
   * member's connection is open.
   */
  public List<InetAddress> candidates(boolean hasInboundConnection) {
    List<InetAddress> candidates = new ArrayList<>(named);
    if (source != null && !named.contains(source)) {
      if (source.equals(reached)) {
        candidates.add(0, source);
      } else if (hasInboundConnection) {
        candidates.add(source);
      }
    }
    return candidates;
  }
}
