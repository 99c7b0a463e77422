package io.raftlog.netty;

import io.raftlog.netty.internal.address.Address;
import io.raftlog.netty.internal.address.HostLookup;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A transport's checked configuration.
 *
 * @param bindAddress where to listen, or null for the node's own member address
 * @param eventLoopThreads how many threads serve the connections
 * @param connectTimeout how long one attempt to connect may take
 * @param maxOutboundBytesPerPeer how many bytes of frames may wait for one peer
 * @param timing the other durations
 * @param backend the mechanism that waits for sockets, or null for the best one here
 * @param lookup how host names are resolved
 * @param tls how connections are encrypted, or null for plain TCP
 * @param allowsPlainTcp whether plain TCP is allowed on addresses other than loopback
 */
record TransportSettings(
    @Nullable Address bindAddress,
    int eventLoopThreads,
    Duration connectTimeout,
    long maxOutboundBytesPerPeer,
    Timing timing,
    @Nullable IoBackend backend,
    HostLookup lookup,
    @Nullable Tls tls,
    boolean allowsPlainTcp) {

  /**
   * Parses a member's address.
   *
   * @throws IllegalArgumentException if this transport cannot dial the address; the message says
   *     why
   */
  Address memberAddress(String text) {
    Address address = Address.parse(text);
    if (tls != null) {
      tls.checkDialable(address);
    }
    return address;
  }
}
