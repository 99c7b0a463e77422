package io.raftlog.netty;

import io.netty.buffer.Unpooled;
import io.raftlog.NodeId;
import io.raftlog.netty.internal.frame.PacketHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.UUID;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A simulated peer on a blocking socket, through which a test performs or violates each step of the
 * transport protocol.
 */
final class RawPeer implements AutoCloseable {
  /**
   * The read timeout. Expected data arrives promptly, so this only keeps a failing test from
   * hanging.
   */
  private static final int READ_MILLIS = 60_000;

  private final Socket tcp;
  private final Socket socket;
  private final DataInputStream in;

  /** An optional layer, such as TLS, between the transport protocol and the TCP connection. */
  interface Wire {
    /** Uses the TCP socket directly. */
    Wire PLAIN = (tcp, dialed) -> tcp;

    /** Wraps the TCP socket. Any handshake takes place when the returned socket is first used. */
    Socket over(Socket tcp, boolean dialed) throws IOException;
  }

  private RawPeer(Socket tcp, Socket socket) throws IOException {
    this.tcp = tcp;
    this.socket = socket;
    tcp.setSoTimeout(READ_MILLIS);
    in = new DataInputStream(socket.getInputStream());
  }

  static RawPeer dial(int port) throws IOException {
    return dial(port, Wire.PLAIN);
  }

  static RawPeer dial(int port, Wire wire) throws IOException {
    Socket tcp =
        new Socket(InetAddress.getLoopbackAddress(), port) {
          /** Does nothing, so that TCP stays open after the TLS layer has sent close_notify. */
          @Override
          public void shutdownOutput() {}
        };
    return new RawPeer(tcp, wire.over(tcp, true));
  }

  static RawPeer accept(int port) throws IOException {
    return accept(port, Wire.PLAIN);
  }

  /** Accepts one connection, with a small kernel receive buffer to simulate a slow receiver. */
  static RawPeer accept(int port, Wire wire) throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.setReuseAddress(true);
      server.setReceiveBufferSize(64 << 10);
      server.setSoTimeout(READ_MILLIS);
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      Socket tcp = server.accept();
      return new RawPeer(tcp, wire.over(tcp, false));
    }
  }

  static RawPeer acceptAs(PeerIdentity self, int port) throws IOException {
    return acceptAs(self, port, Wire.PLAIN);
  }

  /** Accepts one connection, and completes the handshake as {@code self}. */
  static RawPeer acceptAs(PeerIdentity self, int port, Wire wire) throws IOException {
    RawPeer peer = accept(port, wire);
    HandshakeMessage hello = peer.readGreeting();
    peer.write(HandshakeMessage.of(HandshakeMessage.Kind.WELCOME, self, hello.from(), "").encode());
    return peer;
  }

  static RawPeer welcomed(PeerIdentity self, NodeId to, int port) throws IOException {
    return welcomed(self, to, port, Wire.PLAIN);
  }

  /** Connects and completes the handshake as {@code self}. Throws if the handshake is rejected. */
  static RawPeer welcomed(PeerIdentity self, NodeId to, int port, Wire wire) throws IOException {
    RawPeer peer = dial(port, wire);
    HandshakeMessage answer = peer.greet(self, to);
    if (answer.kind() != HandshakeMessage.Kind.WELCOME) {
      throw new IOException("not welcomed: " + answer);
    }
    return peer;
  }

  static PeerIdentity identity(String node, UUID incarnation) {
    return new PeerIdentity(TestCluster.ID, new NodeId(node), incarnation, UUID.randomUUID());
  }

  HandshakeMessage greet(PeerIdentity self, NodeId to) throws IOException {
    write(HandshakeMessage.of(HandshakeMessage.Kind.HELLO, self, to, "").encode());
    return readGreeting();
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    socket.getOutputStream().flush();
  }

  HandshakeMessage readGreeting() throws IOException {
    byte[] prefix = in.readNBytes(HandshakeMessage.PREFIX_BYTES);
    if (prefix.length < HandshakeMessage.PREFIX_BYTES) {
      throw new IOException("closed instead of a greeting");
    }
    int content = Byte.toUnsignedInt(prefix[6]) << 8 | Byte.toUnsignedInt(prefix[7]);
    byte[] rest = in.readNBytes(content + HandshakeMessage.CRC_BYTES);
    try {
      HandshakeMessage greeting = HandshakeMessage.tryDecode(Unpooled.wrappedBuffer(prefix, rest));
      if (greeting == null) {
        throw new IOException("closed within a greeting");
      }
      return greeting;
    } catch (HandshakeMessage.UnsupportedVersionException e) {
      throw new IOException(e);
    }
  }

  /** Reads the given number of bytes, or fewer at the end of the stream. */
  byte[] read(int bytes) throws IOException {
    return in.readNBytes(bytes);
  }

  /** Reads a packet's header and skips its payload. Returns null at the end of the stream. */
  @Nullable PacketHeader readPacket() throws IOException {
    byte[] bytes = in.readNBytes(PacketHeader.BYTES);
    if (bytes.length < PacketHeader.BYTES) {
      return null;
    }
    PacketHeader header = PacketHeader.decode(bytes, new CRC32C());
    in.skipNBytes(header.payloadBytes());
    return header;
  }

  static byte[] signal(PacketHeader.Type type) {
    byte[] bytes = new byte[PacketHeader.BYTES];
    PacketHeader.signal(type).set(Unpooled.wrappedBuffer(bytes), 0, new CRC32C());
    return bytes;
  }

  /** Sends a TLS close_notify alert, but leaves the TCP connection open in both directions. */
  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Writes directly to the TCP socket, bypassing TLS. */
  void writeRaw(byte[] bytes) throws IOException {
    tcp.getOutputStream().write(bytes);
    tcp.getOutputStream().flush();
  }

  /**
   * Reads until the other side closes. Returns the number of bytes read, or -1 after a connection
   * reset or a TLS error.
   */
  long drain() throws IOException {
    try {
      return in.transferTo(OutputStream.nullOutputStream());
    } catch (SocketException | SSLException reset) {
      return -1;
    }
  }

  @Override
  public void close() throws IOException {
    // Close the TCP socket, because closing the TLS socket could block on sending close_notify
    // while the other side is not reading.
    tcp.close();
  }

  /** Resets one connection and closes another, each without a byte, as load balancers do. */
  static void checkHealth(int port) throws IOException {
    try (Socket reset = new Socket(InetAddress.getLoopbackAddress(), port)) {
      reset.setSoLinger(true, 0);
    }
    try (Socket closed = new Socket(InetAddress.getLoopbackAddress(), port)) {
      closed.setSoTimeout(30_000);
      closed.shutdownOutput();
      closed.getInputStream().readAllBytes();
    }
  }
}
