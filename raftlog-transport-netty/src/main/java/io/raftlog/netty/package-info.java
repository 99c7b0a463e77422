/**
 * Carries raftlog's frames between nodes over TCP or TLS, with Netty. Start with {@link
 * io.raftlog.netty.NettyTransport#builder}. Applications and integrations such as the Spring Boot
 * starter depend on this package; raftlog-core does not.
 *
 * <h2>Connections</h2>
 *
 * <p>Each node dials each other member. It sends frames over the connections that it dialed, and
 * receives frames over those that it accepted. So two nodes have two connections, one for each
 * direction. One shared connection would save a socket. But two nodes that dial each other at the
 * same moment would have to agree on which of the two survives, and a node that may dial but cannot
 * be dialed would need rules of its own.
 *
 * <h2>Bytes</h2>
 *
 * <p>With TLS ({@code Tls}) a connection begins with the TLS handshake. Then each end sends one
 * greeting ({@code HandshakeMessage}). After that the connection carries packets ({@code
 * PacketHeader}). A small frame is one packet, a large frame several, and packets of a control
 * frame may go between those of a bulk frame. A gossip message uses a separate, short-lived
 * connection ({@code NoteSender}).
 */
@NullMarked
package io.raftlog.netty;

import org.jspecify.annotations.NullMarked;
