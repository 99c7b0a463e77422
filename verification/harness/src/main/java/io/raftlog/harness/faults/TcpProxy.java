package io.raftlog.harness.faults;

import io.raftlog.harness.FreePorts;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.TrialException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards TCP connections from a free loopback port to another loopback port, like a database's
 * virtual IP address. It can redirect, delay, drop and silence connections. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final AtomicLong roundTrips = new AtomicLong();
  private volatile long delayNanos;
  private int targetPort;
  private boolean silencesNewLinks;

  private TcpProxy(ServerSocket listener, int targetPort) {
    this.listener = listener;
    this.targetPort = targetPort;
  }

  /** Starts a proxy for the server on the given port. */
  public static TcpProxy start(int targetPort) {
    try {
      var listener =
          new ServerSocket(FreePorts.find(1).get(0), 0, InetAddress.getLoopbackAddress());
      TcpProxy proxy = new TcpProxy(listener, targetPort);
      NodeMain.inThread("proxy-accept", proxy::acceptAll);
      return proxy;
    } catch (IOException e) {
      throw new TrialException("cannot start a proxy for port " + targetPort + ": " + e, e);
    }
  }

  /** Returns the port that clients connect to. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Returns how often a server has begun to respond to new bytes from its client. */
  public long roundTrips() {
    return roundTrips.get();
  }

  /**
   * Lengthens each {@linkplain #roundTrips round trip} by at least this time. What a client sends
   * within that time counts as one request. Without a delay, a response can overtake a pipelined
   * request, such as the statement after PostgreSQL's {@code BEGIN}, which then counts as another
   * round trip.
   */
  public void delayRequests(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /** Forwards new connections to this port. Open connections keep their server, or stay silent. */
  public synchronized void forwardTo(int port) {
    targetPort = port;
    silencesNewLinks = false;
  }

  /**
   * Permanently silences the open connections, and those that are made before the next {@link
   * #forwardTo}. Their bytes are discarded, and neither end learns that the other end has closed.
   */
  public synchronized void silence() {
    silencesNewLinks = true;
    links.forEach(link -> link.isSilent = true);
  }

  /** Closes both ends of all open connections. */
  public synchronized void dropConnections() {
    links.forEach(Link::drop);
  }

  @Override
  public synchronized void close() {
    closeSocket(listener);
    dropConnections();
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      try {
        open(listener.accept());
      } catch (IOException e) {
        // The proxy was closed, or the client gave up before it was accepted.
      }
    }
  }

  private synchronized void open(Socket client) {
    Link link = new Link(client);
    links.add(link);
    if (listener.isClosed()) {
      link.drop();
    } else if (silencesNewLinks) {
      link.isSilent = true;
    } else {
      link.connect(targetPort);
    }
  }

  private static void closeSocket(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One connection, with a thread for each direction. */
  private final class Link {
    private final Socket client;
    private final Socket server = new Socket();
    private final AtomicBoolean awaitsResponse = new AtomicBoolean();
    private volatile boolean isSilent;

    Link(Socket client) {
      this.client = client;
    }

    void connect(int port) {
      try {
        server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        server.setTcpNoDelay(true);
        client.setTcpNoDelay(true);
        NodeMain.inThread("proxy-requests", () -> copy(client, server));
        NodeMain.inThread("proxy-responses", () -> copy(server, client));
      } catch (IOException serverIsDown) {
        drop();
      }
    }

    private void copy(Socket from, Socket to) {
      byte[] buffer = new byte[65_536];
      try {
        for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
          if (!isSilent) {
            boolean isRequest = from.equals(client);
            if (isRequest && !awaitsResponse.get()) {
              length += holdRequest(buffer, length);
            }
            if (awaitsResponse.getAndSet(isRequest) && !isRequest) {
              roundTrips.incrementAndGet();
            }
            to.getOutputStream().write(buffer, 0, length);
          }
        }
      } catch (IOException e) {
        // A reset ends the connection like an orderly close.
      }
      if (!isSilent) {
        drop();
      }
    }

    /**
     * Waits for the delay, adds the bytes that have arrived meanwhile, and returns their number.
     */
    private int holdRequest(byte[] buffer, int length) throws IOException {
      long end = System.nanoTime() + delayNanos;
      for (long left; (left = end - System.nanoTime()) > 0; ) {
        LockSupport.parkNanos(left);
      }
      var input = client.getInputStream();
      return input.readNBytes(buffer, length, Math.min(input.available(), buffer.length - length));
    }

    void drop() {
      closeSocket(client);
      closeSocket(server);
      links.remove(this);
    }
  }
}
